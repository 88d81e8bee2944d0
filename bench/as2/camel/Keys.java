import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import org.apache.camel.CamelContext;
import org.apache.camel.impl.DefaultCamelContext;

/** Reads the files PARTY.key.pem and PARTY.cert.pem. */
final class Keys {
  private Keys() {}

  static Certificate[] chain(Path dir, String party) throws IOException, GeneralSecurityException {
    try (var in = Files.newInputStream(dir.resolve(party + ".cert.pem"))) {
      return new Certificate[] {CertificateFactory.getInstance("X.509").generateCertificate(in)};
    }
  }

  static PrivateKey key(Path dir, String party) throws IOException, GeneralSecurityException {
    String pem = Files.readString(dir.resolve(party + ".key.pem"));
    byte[] der = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
    return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(der));
  }

  /** Returns a context with the beans ownKey, ownChain and otherChain. */
  static CamelContext context(Path dir, String own, String other) throws IOException, GeneralSecurityException {
    var context = new DefaultCamelContext();
    context.getRegistry().bind("ownKey", key(dir, own));
    context.getRegistry().bind("ownChain", chain(dir, own));
    context.getRegistry().bind("otherChain", chain(dir, other));
    return context;
  }
}
