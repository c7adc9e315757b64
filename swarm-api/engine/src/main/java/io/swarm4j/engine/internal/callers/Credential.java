package io.swarm4j.engine.internal.callers;

import java.security.cert.X509Certificate;

/** What a request shows to say who sends it. */
public sealed interface Credential {

  /** A certificate that the swarm has issued, and that its state decides on. */
  record Issued(X509Certificate certificate) implements Credential {}

  /** A certificate of another authority, which the embedding program decides on. */
  record Foreign(X509Certificate certificate) implements Credential {}

  /** A bearer token, which the embedding program decides on. */
  record Token(String text) implements Credential {
    @Override
    public String toString() {
      return "Token";
    }
  }
}
