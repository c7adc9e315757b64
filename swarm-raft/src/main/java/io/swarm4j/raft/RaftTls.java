package io.swarm4j.raft;

import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Certificates for mutual TLS between managers. Both are asked again for each new connection, so
 * that they may hand out a renewed certificate.
 *
 * @param keys this manager's key and certificate chain
 * @param trust accepts only managers of the same swarm: a peer that passes may write to the log. As
 *     host name of a server it sees the identity of the member that was dialled
 * @param standing whether the owner of a certificate, who has passed once, is still a manager:
 *     asked once for each call, and what it returns for each message. Must not block
 */
public record RaftTls(
    X509ExtendedKeyManager keys,
    X509ExtendedTrustManager trust,
    Function<X509Certificate, BooleanSupplier> standing) {

  /** Where a peer that passes once is a manager for good. */
  public RaftTls(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
    this(keys, trust, certificate -> () -> true);
  }

  @Override
  public String toString() {
    return "RaftTls[]"; // whatever a key manager prints of itself stays out of logs
  }
}
