import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.camel.builder.RouteBuilder;

/**
 * Receives AS2 messages through Camel's endpoint as2://server/listen: {@code Server keys own other folder}. It prints
 * {@code listening PORT}, writes each payload to a numbered file in the folder, and ends when its input does. Because
 * it has keys, Camel refuses a message unless it is signed and encrypted.
 */
public final class Server {
  private Server() {}

  public static void main(String[] args) throws Exception {
    var context = Keys.context(Path.of(args[0]), args[1], args[2]);
    var folder = Path.of(args[3]);
    var socket = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    context.getRegistry().bind("loopback", Loopback.context(socket));
    String endpoint = "as2://server/listen?requestUriPattern=/&sslContext=#loopback"
        + "&serverPortNumber=" + socket.getLocalPort()
        + "&signingAlgorithm=SHA256WITHRSA&signingPrivateKey=#ownKey&signingCertificateChain=#ownChain"
        + "&decryptingPrivateKey=#ownKey&validateSigningCertificateChain=#otherChain";
    var arrivals = new AtomicInteger();
    RouteBuilder.addRoutes(context, routes -> routes.from(endpoint).process(exchange -> {
      Path part = Files.createTempFile(folder.getParent(), "camel", ".part");
      Files.write(part, exchange.getIn().getMandatoryBody(byte[].class));
      Files.move(part, folder.resolve(String.valueOf(arrivals.getAndIncrement())), StandardCopyOption.ATOMIC_MOVE);
    }));
    context.start();
    System.out.println("listening " + socket.getLocalPort());
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }
}
