package io.swarm4j.engine.internal.callers;

import java.security.cert.X509Certificate;

/** A token or client certificate with which a request identifies its sender. */
public sealed interface Credential {

  /**
   * A client certificate that the swarm has issued, which is verified against the swarm's state.
   */
  record Issued(X509Certificate certificate) implements Credential {}

  /**
   * A client certificate that was issued by a certificate authority other than the swarm's. The
   * embedding application decides which caller it identifies.
   */
  record Foreign(X509Certificate certificate) implements Credential {}

  /** A bearer token, which the embedding application maps to a caller. */
  record Token(String text) implements Credential {
    @Override
    public String toString() {
      return "Token";
    }
  }
}
