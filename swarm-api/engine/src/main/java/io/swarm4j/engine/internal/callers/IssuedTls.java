package io.swarm4j.engine.internal.callers;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.internal.pki.ApiAuthority;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.security.internal.JdkTls;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the server certificate and verifies client certificates for a TLS port, using the
 * certificate authority that the swarm has for its clients.
 *
 * <p>Each manager node signs its own server certificate in memory. The certificate is replaced
 * after a minute, because the machine's addresses may change. On a worker node, every handshake
 * fails. Handshakes also fail until the swarm has issued its first client certificate. This class
 * is thread-safe.
 */
public final class IssuedTls extends X509ExtendedKeyManager implements X509TrustManager {
  private static final Logger LOG = LoggerFactory.getLogger(IssuedTls.class);
  private static final String ALIAS = "server";
  private static final Duration LIFE = Duration.ofDays(30);
  private static final Duration RENEWAL = Duration.ofMinutes(1);

  private final NodeSeat seat;
  private final Set<String> names;
  private final KeyPair key = CertificateAuthority.newKey();
  private @Nullable Signed signed;

  private record Signed(String pem, X509Certificate root, X509Certificate own, Instant renewAt) {}

  private IssuedTls(NodeSeat seat, Set<String> names) {
    this.seat = seat;
    this.names = names;
  }

  /**
   * Creates the TLS context for a node's port.
   *
   * @param names the host names to include in the server certificate, in addition to the machine's
   *     addresses
   */
  public static SslContext context(NodeSeat seat, Set<String> names, ClientAuth clients) {
    IssuedTls tls = new IssuedTls(seat, Set.copyOf(names));
    try {
      return SslContextBuilder.forServer(tls)
          .sslProvider(SslProvider.JDK)
          .sslContextProvider(JdkTls.provider())
          .protocols("TLSv1.3", "TLSv1.2")
          .trustManager(tls)
          .clientAuth(clients)
          .build();
    } catch (SSLException unusable) {
      throw new SwarmException("TLS cannot be set up: " + unusable.getMessage(), unusable);
    }
  }

  private synchronized @Nullable Signed currentCertificate() {
    Swarm swarm = seat.swarm();
    ClientAuthority stored = swarm == null ? null : swarm.knownView().cluster().clientAuthority();
    Instant now = seat.time().now();
    if (stored == null) {
      signed = null;
    } else if (signed == null
        || !signed.pem().equals(stored.root())
        || now.isAfter(signed.renewAt())) {
      ApiAuthority authority = new ApiAuthority(stored, seat.time());
      X509Certificate own = authority.server(key.getPublic(), hosts(), now.plus(LIFE));
      signed = new Signed(stored.root(), authority.root(), own, now.plus(RENEWAL));
    }
    return signed;
  }

  private Set<String> hosts() {
    Set<String> hosts = new TreeSet<>(names);
    hosts.add("localhost");
    Node self = seat.self();
    if (self != null) {
      // Adds the advertised address explicitly, because behind NAT it is not on any local
      // interface.
      hosts.add(self.status().address());
    }
    try {
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLinkLocalAddress())
          .map(InetAddress::getHostAddress)
          .forEach(address -> hosts.add(address.replaceFirst("%.*", "")));
    } catch (SocketException unknown) {
      LOG.warn(
          "the network interfaces could not be listed, so the server certificate of the Engine API"
              + " does not contain their addresses",
          unknown);
    }
    hosts.removeIf(host -> !host.matches("[-\\w.:]+"));
    return hosts;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
    return keyType.equals("EC") && currentCertificate() != null ? ALIAS : null;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    Signed present = currentCertificate();
    return present == null ? null : new X509Certificate[] {present.own()};
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key.getPrivate();
  }

  /**
   * Verifies only that the swarm's authority has signed the certificate. Expiry and revocation are
   * checked for each request instead, so that the client gets an explanatory HTTP error rather than
   * a failed handshake.
   */
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    Signed present = currentCertificate();
    if (present == null || !ApiAuthority.isIssuerOf(chain[0])) {
      throw new CertificateException("this swarm has not issued the certificate");
    }
    try {
      chain[0].verify(present.root().getPublicKey());
    } catch (GeneralSecurityException forged) {
      throw new CertificateException("this swarm has not issued the certificate", forged);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("this trust manager verifies only client certificates");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    Signed present = currentCertificate();
    return present == null ? new X509Certificate[0] : new X509Certificate[] {present.root()};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, Socket socket) {
    return null; // Netty calls only chooseEngineServerAlias.
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[0];
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
    return null;
  }
}
