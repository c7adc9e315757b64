package io.swarm4j.raft.internal;

import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The configuration of mutual TLS between managers. The key manager and the trust manager are
 * consulted for each new connection, so they can supply renewed certificates.
 *
 * @param keys provides this manager's private key and certificate chain
 * @param trust must accept only managers of the same swarm, because an accepted peer can write to
 *     the log. The peer host of a client's {@link javax.net.ssl.SSLEngine} is the id of the member
 *     being contacted. The trust manager should reject a server with any other identity
 * @param standing returns a check of whether the owner of an accepted certificate is still a
 *     manager. The function is called once per gRPC call, and the returned check once per message.
 *     Neither may block
 */
public record RaftTls(
    X509ExtendedKeyManager keys,
    X509ExtendedTrustManager trust,
    Function<X509Certificate, BooleanSupplier> standing) {

  @Override
  public String toString() {
    // The components are omitted, so that a key manager cannot leak keys into logs.
    return "RaftTls[]";
  }
}
