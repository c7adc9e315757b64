package io.swarm4j.node.internal.pki;

import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.time.Time;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/**
 * Issues the TLS certificates of the Engine API. A client certificate is valid only for client
 * authentication, and a server certificate only for server authentication. This record is
 * immutable.
 */
public record ApiAuthority(ClientAuthority stored, Time time) {
  private static final X500Principal ROOT = new X500Principal("CN=swarm4j-api-ca");
  private static final X500Principal SERVER = new X500Principal("CN=swarm4j-api");

  /** Creates a new root certificate and key for the Engine API. */
  public static ClientAuthority create(Time time) {
    KeyPair pair = CertificateAuthority.newKey();
    return new ClientAuthority(
        Certificates.pem(List.of(CertificateAuthority.selfSigned(ROOT, pair, time.now()))),
        new Payload(pair.getPrivate().getEncoded()),
        List.of());
  }

  /**
   * Returns whether the certificate names the Engine API authority of any swarm as its issuer. The
   * signature is not verified.
   */
  public static boolean isIssuerOf(X509Certificate certificate) {
    return certificate.getIssuerX500Principal().equals(ROOT);
  }

  /** Returns the scope id in a client certificate, or an empty string for the default scope. */
  public static String scopeOf(X509Certificate client) {
    RDN[] units =
        X500Name.getInstance(client.getSubjectX500Principal().getEncoded()).getRDNs(BCStyle.OU);
    return units.length == 0 ? "" : units[0].getFirst().getValue().toString();
  }

  public X509Certificate root() {
    return Certificates.parse(stored.root()).getFirst();
  }

  /**
   * Issues a client certificate for the given public key, valid until {@code end}.
   *
   * @param scope the client's scope, or null for the default scope
   */
  public X509Certificate client(PublicKey key, String name, @Nullable ScopeId scope, Instant end) {
    String subject = "CN=" + Rdn.escapeValue(name) + (scope == null ? "" : ",OU=" + scope);
    return sign(new X500Principal(subject), key, end, KeyPurposeId.id_kp_clientAuth, List.of());
  }

  /**
   * Issues a server certificate for the given public key, valid until {@code end}.
   *
   * @param hosts the host names and IP addresses of the server
   */
  public X509Certificate server(PublicKey key, Collection<String> hosts, Instant end) {
    List<GeneralName> names =
        hosts.stream()
            .map(host ->
                new GeneralName(
                    IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toList();
    return sign(SERVER, key, end, KeyPurposeId.id_kp_serverAuth, names);
  }

  private X509Certificate sign(
      X500Principal subject,
      PublicKey key,
      Instant end,
      KeyPurposeId purpose,
      List<GeneralName> names) {
    return CertificateAuthority.sign(
        Subject.of(root()),
        Certificates.readKey(stored.key().bytes()),
        Subject.of(subject, key),
        time.now().minus(CertificateAuthority.BACKDATED),
        end,
        List.of(purpose),
        names);
  }
}
