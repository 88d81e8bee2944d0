import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Supplies a plain socket that is already bound. Camel's AS2 server has no option for its address, and listens on every
 * interface unless it gets its socket from the option sslContext.
 */
final class Loopback extends SSLContextSpi {
  private final ServerSocket socket;

  private Loopback(ServerSocket socket) {
    this.socket = socket;
  }

  static SSLContext context(ServerSocket socket) {
    return new SSLContext(new Loopback(socket), null, "none") {};
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return new SSLServerSocketFactory() {
      @Override
      public ServerSocket createServerSocket(int port) {
        return socket;
      }

      @Override
      public ServerSocket createServerSocket(int port, int backlog) {
        return socket;
      }

      @Override
      public ServerSocket createServerSocket(int port, int backlog, InetAddress address) {
        return socket;
      }

      @Override
      public String[] getDefaultCipherSuites() {
        return new String[0];
      }

      @Override
      public String[] getSupportedCipherSuites() {
        return new String[0];
      }
    };
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    throw new UnsupportedOperationException();
  }
}
