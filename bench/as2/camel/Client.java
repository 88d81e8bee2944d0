import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.component.as2.api.entity.AS2MessageDispositionNotificationEntity;
import org.apache.camel.component.as2.api.entity.MultipartMimeEntity;
import org.apache.camel.component.as2.api.entity.MultipartSignedEntity;
import org.apache.camel.component.as2.api.util.MicUtils;
import org.apache.camel.component.as2.api.util.SigningUtils;
import org.apache.camel.component.as2.internal.AS2Constants;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.protocol.HttpCoreContext;

/**
 * Sends signed AS2 messages through Camel's endpoint as2://client/send: {@code Client keys own other}. Each line of its
 * input describes a message, and it answers each with one line; bench/as2/message.go has the fields.
 */
public final class Client {
  private final ProducerTemplate producer;
  private final Certificate[] ownChain;
  private final Certificate[] otherChain;
  private final PrivateKey otherKey;

  private Client(Path keys, String own, String other) throws Exception {
    var context = Keys.context(keys, own, other);
    context.start();
    producer = context.createProducerTemplate();
    ownChain = Keys.chain(keys, own);
    otherChain = Keys.chain(keys, other);
    otherKey = Keys.key(keys, other);
  }

  public static void main(String[] args) throws Exception {
    var client = new Client(Path.of(args[0]), args[1], args[2]);
    var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<String, String> message = new HashMap<>();
      for (String field : line.split("\t")) {
        String[] pair = field.split("=", 2);
        message.put(pair[0], pair[1]);
      }
      Map<String, String> answer = new LinkedHashMap<>();
      try {
        client.send(message, answer);
      } catch (Exception e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
          cause = cause.getCause();
        }
        answer.put("failure", cause + " at " + cause.getStackTrace()[0]);
      }
      System.out.println(answer.entrySet().stream()
          .map(e -> e.getKey() + "=" + e.getValue().replaceAll("[\t\r\n]+", " ")).collect(Collectors.joining("\t")));
    }
    System.exit(0);
  }

  private static String endpoint(Map<String, String> m) {
    var url = URI.create(m.get("url"));
    String uri = "as2://client/send?inBody=ediMessage&httpSocketTimeout=60s&subject=interop&from=camel@example.org"
        + "&targetHostname=" + url.getHost() + "&targetPortNumber=" + url.getPort() + "&requestUri=" + url.getPath()
        + "&as2From=" + m.get("from") + "&as2To=" + m.get("to") + "&as2MessageStructure=" + structure(m)
        + "&ediMessageContentType=" + m.get("type") + "&ediMessageCharset=ISO-8859-1&attachedFileName=" + m.get("filename")
        + "&signingAlgorithm=" + m.get("digest").toUpperCase(Locale.ROOT) + "WITHRSA"
        + "&signingPrivateKey=#ownKey&signingCertificateChain=#ownChain"
        + "&dispositionNotificationTo=camel@example.org&signedReceiptMicAlgorithms=" + m.get("mdnDigest");
    if (!m.get("encryption").isEmpty()) {
      uri += "&encryptingCertificateChain=#otherChain&encryptingAlgorithm="
          + m.get("encryption").toUpperCase(Locale.ROOT).replace('-', '_');
    }
    return Boolean.parseBoolean(m.get("compressed")) ? uri + "&compressionAlgorithm=ZLIB" : uri;
  }

  /** Returns the AS2MessageStructure. Its name has signing and compression in the order in which they are applied. */
  private static String structure(Map<String, String> m) {
    boolean encrypted = !m.get("encryption").isEmpty();
    if (!Boolean.parseBoolean(m.get("compressed"))) {
      return encrypted ? "SIGNED_ENCRYPTED" : "SIGNED";
    }
    String layers = Boolean.parseBoolean(m.get("compressedLast")) ? "SIGNED_COMPRESSED" : "COMPRESSED_SIGNED";
    return encrypted ? "ENCRYPTED_" + layers : layers;
  }

  private void send(Map<String, String> m, Map<String, String> answer) throws Exception {
    byte[] content = Files.readAllBytes(Path.of(m.get("file")));
    Exchange result = producer.request(endpoint(m), exchange -> exchange.getIn().setBody(new ByteArrayInputStream(content)));
    if (result.getException() != null) {
      throw result.getException();
    }
    var http = result.getProperty(AS2Constants.AS2_INTERCHANGE, HttpCoreContext.class);
    answer.put("status", String.valueOf(http.getResponse().getCode()));
    if (!(result.getMessage().getBody() instanceof MultipartSignedEntity signed)) {
      return;
    }
    answer.put("signedWith", SigningUtils.isValid(signed, otherChain) ? m.get("mdnDigest") : "an invalid signature");
    var report = (MultipartMimeEntity) signed.getSignedDataEntity();
    var mdn = (AS2MessageDispositionNotificationEntity) report.getPart(1);
    var modifier = mdn.getDispositionModifier();
    answer.put("disposition", mdn.getDispositionType().getType() + (modifier == null ? "" : "/" + modifier));
    if (mdn.getReceivedContentMic() == null) {
      answer.put("mic", "none");
      return;
    }
    // Camel's sender does not check the MIC, so compare it with the one that Camel's receiver would return.
    PrivateKey decrypting = m.get("encryption").isEmpty() ? null : otherKey;
    String own = MicUtils.createReceivedContentMic((ClassicHttpRequest) http.getRequest(), ownChain, decrypting)
        .getEncodedMessageDigest().strip();
    String received = mdn.getReceivedContentMic().getEncodedMessageDigest().strip();
    answer.put("mic", own.equals(received) ? "equal" : received + ", not " + own);
  }
}
