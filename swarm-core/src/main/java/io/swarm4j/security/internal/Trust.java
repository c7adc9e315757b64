package io.swarm4j.security.internal;

import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.security.NodeIdentity;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The root certificates against which a node verifies its peers. There is normally one root, and
 * there are two during a root rotation. Instances are immutable.
 */
public record Trust(List<X509Certificate> roots) {

  public Trust {
    roots = List.copyOf(roots);
  }

  /**
   * Verifies a certificate chain, and returns the identity of the node that presented it.
   *
   * @param chain the node's certificate, followed by the chain to a root
   * @param at the time at which the chain must be valid
   * @throws PermissionDeniedException if the chain does not lead to a trusted root, is not valid at
   *     that time, or does not identify a node
   */
  public NodeIdentity identify(List<X509Certificate> chain, Instant at) {
    verify(chain, at);
    return NodeIdentity.of(chain.getFirst());
  }

  /**
   * Verifies that a certificate chain leads to a trusted root and is valid at the given time.
   *
   * @throws PermissionDeniedException if the chain is empty, does not lead to a trusted root, or is
   *     not valid at that time
   */
  public void verify(List<X509Certificate> chain, Instant at) {
    if (chain.isEmpty()) {
      throw new PermissionDeniedException("no node certificate was presented");
    }
    PKIXParameters rules = rules(at);
    CertPathValidatorException refused = new CertPathValidatorException("nothing was tried");
    // Try every prefix, because a trusted root may have signed any certificate in the chain.
    for (int length = 1; length <= chain.size(); length++) {
      try {
        CertPathValidator.getInstance("PKIX")
            .validate(
                CertificateFactory.getInstance("X.509").generateCertPath(chain.subList(0, length)),
                rules);
        return;
      } catch (CertPathValidatorException unproven) {
        if (!isAboutTime(refused)) {
          // Remembers this failure, unless an earlier failure was about a certificate's validity
          // period. Such a failure is the most informative one to report.
          refused = unproven;
        }
      } catch (GeneralSecurityException unfit) {
        throw new SwarmException("certificates cannot be verified", unfit);
      }
    }
    throw new PermissionDeniedException(explain(chain.getFirst(), refused, at), refused);
  }

  private PKIXParameters rules(Instant at) {
    Set<TrustAnchor> anchors = new HashSet<>();
    roots.forEach(root -> anchors.add(new TrustAnchor(root, null)));
    try {
      PKIXParameters rules = new PKIXParameters(anchors);
      // Disables revocation checks, because revoked nodes are recorded in the swarm's state
      // instead.
      rules.setRevocationEnabled(false);
      rules.setDate(Date.from(at));
      return rules;
    } catch (GeneralSecurityException unfit) {
      throw new SwarmException("certificates cannot be verified", unfit);
    }
  }

  private static boolean isAboutTime(CertPathValidatorException refused) {
    return refused.getReason() == BasicReason.EXPIRED
        || refused.getReason() == BasicReason.NOT_YET_VALID;
  }

  private static String explain(
      X509Certificate leaf, CertPathValidatorException refused, Instant at) {
    String name = "the certificate of " + leaf.getSubjectX500Principal().getName();
    if (refused.getReason() == BasicReason.EXPIRED) {
      return name
          + " expired at "
          + leaf.getNotAfter().toInstant()
          + " (the current time is "
          + at
          + "); make the node leave the swarm and join again";
    }
    if (refused.getReason() == BasicReason.NOT_YET_VALID) {
      return name
          + " is not valid before "
          + leaf.getNotBefore().toInstant()
          + " (the current time is "
          + at
          + "); synchronize the clocks of both machines";
    }
    return name + " was not issued by this swarm";
  }
}
