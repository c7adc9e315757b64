package io.swarm4j.node.internal.pki;

import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;

/** The name, public key and key identifier of the subject or the issuer of a certificate. */
record Subject(X500Principal name, PublicKey key, SubjectKeyIdentifier keyId) {

  static Subject of(X500Principal name, PublicKey key) {
    try {
      return new Subject(name, key, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("every Java platform has SHA-1", impossible);
    }
  }

  /**
   * Returns the subject of a certificate. The certificate's own key identifier is kept, because
   * another authority may have computed it differently.
   */
  static Subject of(X509Certificate certificate) {
    byte[] keyId = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    if (keyId == null) {
      return of(certificate.getSubjectX500Principal(), certificate.getPublicKey());
    }
    try {
      return new Subject(
          certificate.getSubjectX500Principal(),
          certificate.getPublicKey(),
          SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(keyId)));
    } catch (IOException damaged) {
      throw new SwarmException("the key identifier of a certificate cannot be read", damaged);
    }
  }
}
