package clients;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import javax.net.SocketFactory;

/** Makes the PostgreSQL driver connect through the proxy whose port is in socketFactoryArg. */
public class ProxySockets extends SocketFactory {
  private final Proxy proxy;

  public ProxySockets(String port) {
    proxy = new Proxy(Proxy.Type.SOCKS, new InetSocketAddress("127.0.0.1", Integer.parseInt(port)));
  }

  @Override
  public Socket createSocket() {
    return new Socket(proxy) {
      @Override
      public void connect(SocketAddress address, int millis) throws IOException {
        var server = (InetSocketAddress) address;
        // The driver may leave a second host no time for the handshake with the proxy.
        super.connect(
            InetSocketAddress.createUnresolved(server.getHostString(), server.getPort()),
            millis == 0 ? 0 : Math.max(millis, 2000));
      }
    };
  }

  // The driver calls none of the following methods.

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }
}
