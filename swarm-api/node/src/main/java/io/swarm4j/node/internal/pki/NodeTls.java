package io.swarm4j.node.internal.pki;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.raft.internal.RaftTls;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.Time;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Creates the contexts for mutual TLS 1.3 between nodes. Peers are verified by the node identity in
 * their certificate, not by host name.
 *
 * <p>The contexts read the node's current credentials for each new connection, so a renewed
 * certificate takes effect immediately. This class has no state, and the contexts are thread-safe.
 *
 * <p>A server accepts any client certificate, or none, during the handshake, and authorizes each
 * call instead. Strangers can therefore complete a handshake, but a rejected node learns the
 * reason. A client checks the server during the handshake, with a {@link PeerVerifier}.
 */
public final class NodeTls {

  private static final String ALIAS = "node";

  private NodeTls() {}

  /**
   * Supplies a node's current TLS credentials.
   *
   * <p>A source must not refer to a server or client that uses its context. A native context holds
   * its source through a JNI reference, so the garbage collector could never free that cycle.
   */
  public interface Source {
    NodeCredentials credentials();

    /** Returns a source that refers to nothing but the given credentials. */
    static Source of(NodeCredentials fixed) {
      return () -> fixed;
    }
  }

  /**
   * Returns a server context that accepts any client. The caller must authorize each call
   * separately.
   */
  public static SslContext server(Source own) {
    return build(TlsProvider.configure(serverBuilder(own)), new TrustAnyCertificate());
  }

  /** Returns a context like that of {@link #server}, for the traffic of tasks. */
  public static SslContext relayServer(Source own) {
    return build(TlsProvider.configureForThroughput(serverBuilder(own)), new TrustAnyCertificate());
  }

  private static SslContextBuilder serverBuilder(Source own) {
    return SslContextBuilder.forServer(new OwnKey(own)).clientAuth(ClientAuth.OPTIONAL);
  }

  /**
   * Returns a supplier of client contexts that accept only managers of this node's swarm. The
   * supplier creates a new context whenever the node's credentials change.
   */
  public static Supplier<SslContext> client(Source own, Time time) {
    return new CachedSslContext(own, time);
  }

  /**
   * Returns a client context for the traffic of tasks. It accepts the node that the channel's
   * authority names, whatever its role.
   */
  public static SslContext peer(Source own, Time time) {
    return build(
        TlsProvider.configureForThroughput(SslContextBuilder.forClient())
            .keyManager(new OwnKey(own)),
        new NodesOfMySwarm(new PeerVerifier(own, time)));
  }

  /**
   * Returns a TLS client context for contacting another manager on the configured list of cluster
   * members. The context accepts any server certificate. The server is authenticated after the
   * handshake instead, by proving that it knows the {@link ClusterSecret}. That proof is valid only
   * together with the server's certificate.
   */
  public static SslContext meeting(Source own) {
    return client(new OwnKey(own), new TrustAnyCertificate());
  }

  /**
   * Returns a client context for a joining node, which has no certificate yet. The context accepts
   * only a manager whose root certificate matches the fingerprint in the join token.
   */
  public static Supplier<SslContext> joining(JoinToken token, Time time) {
    SslContext context = client(null, new ManagersByToken(token, time));
    return () -> context;
  }

  private static SslContext client(
      @Nullable X509ExtendedKeyManager key, X509ExtendedTrustManager trust) {
    SslContextBuilder builder = TlsProvider.configure(SslContextBuilder.forClient());
    return build(key == null ? builder : builder.keyManager(key), trust);
  }

  private static SslContext build(SslContextBuilder builder, X509ExtendedTrustManager trust) {
    try {
      return builder.trustManager(trust).build();
    } catch (SSLException unfit) {
      throw new SwarmException("TLS cannot be set up", unfit);
    }
  }

  /**
   * Returns the TLS settings for Raft connections between managers.
   *
   * @param standing maps a certificate to a supplier that returns whether the certificate's owner
   *     is currently a manager
   */
  public static RaftTls raft(
      Source own, Time time, Function<X509Certificate, BooleanSupplier> standing) {
    return raft(new PeerVerifier(own, time), standing);
  }

  /** Returns the TLS settings for Raft connections whose peers {@code peers} verifies. */
  public static RaftTls raft(
      PeerVerifier peers, Function<X509Certificate, BooleanSupplier> standing) {
    return new RaftTls(new OwnKey(peers.own()), new CurrentManagers(peers, standing), standing);
  }

  private static void requireManager(NodeIdentity peer) throws CertificateException {
    if (peer.role() != NodeRole.MANAGER) {
      throw new CertificateException("node " + peer.node() + " is not a manager");
    }
  }

  /**
   * Caches a client context, and replaces it when the node's credentials change. A new context is
   * needed because TLS resumes the sessions of a context, and a resumed session keeps its original
   * certificate.
   */
  private static final class CachedSslContext implements Supplier<SslContext> {
    private final Source own;
    private final Time time;
    private @Nullable NodeCredentials used;
    private @Nullable SslContext context;

    CachedSslContext(Source own, Time time) {
      this.own = own;
      this.time = time;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Renewed credentials are a new object.
    public synchronized SslContext get() {
      NodeCredentials present = own.credentials();
      SslContext known = context;
      if (known == null || present != used) {
        Source fixed = Source.of(present);
        known = client(new OwnKey(fixed), new ManagersOfMySwarm(new PeerVerifier(fixed, time)));
        context = known;
        used = present;
      }
      return known;
    }
  }

  private static final class OwnKey extends X509ExtendedKeyManager {
    private final Source own;

    OwnKey(Source own) {
      this.own = own;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
      return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(
        String[] keyTypes, Principal[] issuers, SSLEngine engine) {
      return ALIAS;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
      return ALIAS;
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
      return ALIAS;
    }

    /**
     * Returns the node's certificate chain, followed by all root certificates that this node
     * trusts. A joining node knows only the fingerprint of one root, from its join token. It must
     * find that root among the returned certificates.
     */
    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      NodeCredentials present = own.credentials();
      return Stream.concat(present.chain().stream(), present.trust().roots().stream())
          .distinct()
          .toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return own.credentials().key();
    }
  }

  /**
   * The base class of the trust managers for nodes, which apply the same rules to clients and
   * servers. Lists of accepted issuers are not used.
   */
  private abstract static class ChainTrustManager extends X509ExtendedTrustManager {
    /**
     * Throws unless the peer is trusted.
     *
     * @param authority the host that a gRPC client has asked for, or null for any other peer
     */
    abstract void judge(X509Certificate[] chain, @Nullable String authority)
        throws CertificateException;

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      judge(chain, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      judge(chain, null);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      judge(chain, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      judge(chain, engine.getPeerHost());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      judge(chain, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      judge(chain, null);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /**
   * A trust manager that accepts every certificate. The peer is authenticated after the handshake,
   * by {@code AuthInterceptor} or by a proof of the cluster secret.
   */
  private static final class TrustAnyCertificate extends ChainTrustManager {
    @Override
    void judge(X509Certificate[] chain, @Nullable String authority) {
      // Accepts every certificate, so that the TLS handshake succeeds. The peer is authenticated
      // afterwards, when it can be sent the reason for a rejection.
    }
  }

  private static final class NodesOfMySwarm extends ChainTrustManager {
    private final PeerVerifier peers;

    NodesOfMySwarm(PeerVerifier peers) {
      this.peers = peers;
    }

    @Override
    void judge(X509Certificate[] chain, @Nullable String authority) throws CertificateException {
      if (PeerVerifier.namedBy(authority) == null) {
        throw new CertificateException("the caller has not named the node at " + authority);
      }
      peers.verify(chain, authority);
    }
  }

  private static final class ManagersOfMySwarm extends ChainTrustManager {
    private final PeerVerifier peers;

    ManagersOfMySwarm(PeerVerifier peers) {
      this.peers = peers;
    }

    @Override
    void judge(X509Certificate[] chain, @Nullable String authority) throws CertificateException {
      requireManager(peers.verify(chain, authority));
    }
  }

  /**
   * A trust manager that accepts only current managers. It rejects a demoted or removed manager
   * even if its certificate is still valid.
   */
  private static final class CurrentManagers extends ChainTrustManager {
    private final ChainTrustManager certificates;
    private final Function<X509Certificate, BooleanSupplier> standing;

    CurrentManagers(PeerVerifier peers, Function<X509Certificate, BooleanSupplier> standing) {
      this.certificates = new ManagersOfMySwarm(peers);
      this.standing = standing;
    }

    @Override
    void judge(X509Certificate[] chain, @Nullable String authority) throws CertificateException {
      certificates.judge(chain, authority);
      if (!standing.apply(chain[0]).getAsBoolean()) {
        throw new CertificateException(
            "node " + NodeIdentity.of(chain[0]).node() + " is no longer a manager of this swarm");
      }
    }
  }

  private static final class ManagersByToken extends ChainTrustManager {
    private final JoinToken token;
    private final Time time;

    ManagersByToken(JoinToken token, Time time) {
      this.token = token;
      this.time = time;
    }

    @Override
    void judge(X509Certificate[] chain, @Nullable String authority) throws CertificateException {
      X509Certificate root = named(chain);
      try {
        requireManager(new Trust(List.of(root)).identify(List.of(chain), time.now()));
      } catch (PermissionDeniedException untrusted) {
        throw new CertificateException(untrusted.getMessage(), untrusted);
      }
    }

    private X509Certificate named(X509Certificate[] chain) throws CertificateException {
      for (X509Certificate each : chain) {
        if (token.names(each)) {
          return each;
        }
      }
      throw new CertificateException(
          "remote CA does not match fingerprint. Expected: "
              + token.digestHex()
              + ", found: "
              + Certificates.fingerprint(chain[chain.length - 1])
              + "; take the token from a manager of the swarm that the node should join");
    }
  }
}
