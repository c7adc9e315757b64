package io.swarm4j.junit;

import io.swarm4j.internal.runtime.NameTokens;
import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves the names of services to addresses at which a {@link java.net.Socket} connects through a
 * swarm's {@linkplain io.swarm4j.Faults#proxy proxy}. Give it to a client that accepts a resolver,
 * such as MongoDB's driver.
 *
 * <pre>{@code
 * ProxyResolver names = ProxyResolver.of(swarm.faults().proxy().getPort());
 * var mongo1 = new java.net.Socket(names.resolve("mongo1").get(0), 27017);
 * }</pre>
 *
 * <p>A lookup wraps the JVM's default {@link ProxySelector}, which still decides about all other
 * addresses. Channels ignore that selector, so they cannot connect to the returned addresses.
 *
 * <p>This class is thread-safe. See {@code docs/containers-in-tests.md} in the manual.
 *
 * @since 0.8.0
 */
public final class ProxyResolver {
  private static final int HIGHEST_PORT = 65_535;

  /** A selector sees only the host name of an address, so that name has the proxy's port. */
  private static final String DOMAIN = ".proxy.swarm4j.invalid";

  private static final Pattern HOST = Pattern.compile("(\\d{1,5})" + Pattern.quote(DOMAIN));

  private final int port;

  private ProxyResolver(int port) {
    this.port = port;
  }

  /**
   * Returns a resolver for the services of one swarm.
   *
   * @param proxyPort the port of that swarm's proxy
   * @return the resolver
   * @throws IllegalArgumentException if the number is not a port
   */
  public static ProxyResolver of(int proxyPort) {
    if (proxyPort < 1 || proxyPort > HIGHEST_PORT) {
      throw new IllegalArgumentException(
          "proxyPort is " + proxyPort + ", which is not a port; pass faults.proxy().getPort()");
    }
    return new ProxyResolver(proxyPort);
  }

  /**
   * Returns an address that stands for a host of the swarm. The proxy looks the host up for each
   * connection, so the address stays valid when tasks are replaced.
   *
   * @param host a name by which tasks reach each other
   * @return a list with one address
   * @throws UnknownHostException if the name is blank
   */
  public List<InetAddress> resolve(String host) throws UnknownHostException {
    if (host.isBlank()) {
      throw new UnknownHostException("the host name is blank; name a service of the swarm");
    }
    installSelector();
    return List.of(
        InetAddress.getByAddress(port + DOMAIN, NameTokens.of(host).toInetAddress().getAddress()));
  }

  private static synchronized void installSelector() {
    ProxySelector current = ProxySelector.getDefault();
    if (!(current instanceof Selector)) {
      ProxySelector.setDefault(new Selector(current == null ? ProxySelector.of(null) : current));
    }
  }

  private static final class Selector extends ProxySelector {
    private final ProxySelector others;

    Selector(ProxySelector others) {
      this.others = others;
    }

    @Override
    public List<Proxy> select(URI uri) {
      Matcher host = HOST.matcher(String.valueOf(uri.getHost()));
      return host.matches()
          ? List.of(
              new Proxy(
                  Proxy.Type.SOCKS,
                  new InetSocketAddress(
                      Ip.v4(127, 0, 0, 1).toInetAddress(), Integer.parseInt(host.group(1)))))
          : others.select(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
      others.connectFailed(uri, proxy, failure);
    }
  }
}
