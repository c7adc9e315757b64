package io.swarm4j.node.internal.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateAuthorityTest {
  private static final Duration LIFE = Duration.ofDays(90);
  private static final NodeIdentity NODE =
      new NodeIdentity(new NodeId(1, 2), NodeRole.WORKER, new ClusterId(3, 4));

  private final VirtualTime time = new VirtualTime(1);
  private final CertificateAuthority authority = CertificateAuthority.create(time);
  private final Trust trust = new Trust(List.of(authority.root()));
  private final KeyPair key = CertificateAuthority.newKey();

  private List<X509Certificate> issue(CertificateAuthority by) {
    return by.issue(CertificateAuthority.request(key), NODE, LIFE);
  }

  @Test
  void certificateIdentifiesItsNode() {
    List<X509Certificate> chain = issue(authority);

    assertThat(trust.identify(chain, time.now())).isEqualTo(NODE);
    assertThat(chain.get(0).getPublicKey()).isEqualTo(key.getPublic());
    assertThat(chain.get(chain.size() - 1)).isEqualTo(authority.root());
  }

  @Test
  void everyCertificateNamesTheKeyOfItsIssuerAsThatNamesItself() throws Exception {
    X500Principal name = new X500Principal("CN=own");
    KeyPair pair = CertificateAuthority.newKey();
    Subject own = new Subject(name, pair.getPublic(), new SubjectKeyIdentifier(new byte[] {1, 2}));
    X509Certificate root =
        CertificateAuthority.sign(
            own, pair.getPrivate(), own, time.now(), time.now().plus(LIFE), List.of(), List.of());
    X509Certificate node =
        issue(new CertificateAuthority(root, pair.getPrivate(), List.of(root), time)).get(0);
    X509Certificate crossSigned = authority.crossSign(root);
    ApiAuthority api = new ApiAuthority(ApiAuthority.create(time), time);
    Instant end = time.now().plus(LIFE);

    assertIssuedBy(issue(authority).get(0), authority.root());
    assertIssuedBy(node, root);
    assertIssuedBy(node, crossSigned);
    assertIssuedBy(crossSigned, authority.root());
    assertIssuedBy(api.server(key.getPublic(), List.of("localhost"), end), api.root());
    assertIssuedBy(api.client(key.getPublic(), "ann", null, end), api.root());
  }

  private static void assertIssuedBy(X509Certificate certificate, X509Certificate issuer)
      throws Exception {
    assertThat(
            AuthorityKeyIdentifier.fromExtensions(extensions(certificate)).getKeyIdentifierOctets())
        .isEqualTo(SubjectKeyIdentifier.fromExtensions(extensions(issuer)).getKeyIdentifier());
  }

  private static Extensions extensions(X509Certificate certificate) throws Exception {
    return new JcaX509CertificateHolder(certificate).getExtensions();
  }

  @Test
  void clocksMayDifferByTenMinutes() {
    List<X509Certificate> chain = issue(authority);

    assertThat(trust.identify(chain, time.now().minus(Duration.ofMinutes(10)))).isEqualTo(NODE);
    assertThat(trust.identify(chain, time.now().plus(Duration.ofMinutes(10)))).isEqualTo(NODE);
  }

  @Test
  void anExpiredCertificateIsRefusedWithItsTime() {
    List<X509Certificate> chain = issue(authority);

    assertThatThrownBy(() -> trust.identify(chain, time.now().plus(LIFE).plusSeconds(1)))
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("expired at " + chain.get(0).getNotAfter().toInstant())
        .hasMessageContaining("join again");
  }

  @Test
  void aCertificateOfTheFutureIsRefusedWithTheRemedy() {
    List<X509Certificate> chain = issue(authority);

    assertThatThrownBy(() -> trust.identify(chain, time.now().minus(Duration.ofHours(2))))
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("synchronize the clocks");
  }

  @Test
  void aCertificateOfAnotherSwarmIsRefused() {
    List<X509Certificate> chain = issue(CertificateAuthority.create(time));

    assertThatThrownBy(() -> trust.identify(chain, time.now()))
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContaining("was not issued by this swarm");
  }

  @Test
  void certificateFromACrossSignedRootIsTrustedUnderTheOldAndNewRoots() {
    CertificateAuthority next = CertificateAuthority.create(time);
    X509Certificate cross = authority.crossSign(next.root());
    CertificateAuthority rotating =
        new CertificateAuthority(next.root(), next.key(), List.of(cross, authority.root()), time);

    List<X509Certificate> chain = issue(rotating);

    assertThat(trust.identify(chain, time.now())).isEqualTo(NODE);
    assertThat(new Trust(List.of(next.root())).identify(chain, time.now())).isEqualTo(NODE);
  }

  @Test
  void aRequestThatItsKeyDidNotSignIsRefused() {
    byte[] request = CertificateAuthority.request(key);
    request[request.length - 1] ^= 1;

    assertThatThrownBy(() -> authority.issue(request, NODE, LIFE))
        .isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void aRootWithAnotherKeyIsRefused() {
    String root = Certificates.pem(List.of(authority.root()));
    String foreign = Certificates.pem(CertificateAuthority.create(time).key());

    assertThatThrownBy(() -> CertificateAuthority.of(root, foreign, time))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("the private key of the root certificate");
  }

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,256", "EC,384", "EC,521"})
  void aRootOfOnesOwnSignsWithItsKeyInEitherForm(String algorithm, int bits) throws IOException {
    TestRoot own = TestRoot.of(algorithm, bits);

    for (String pem : List.of(own.pkcs8(), own.traditional())) {
      CertificateAuthority given = CertificateAuthority.of(own.certificate(), pem, time);
      PrivateKey stored = Certificates.readKey(given.key().getEncoded());
      CertificateAuthority signer = new CertificateAuthority(given.root(), stored, List.of(), time);

      assertThat(new Trust(List.of(given.root())).identify(issue(signer), time.now()))
          .isEqualTo(NODE);
    }
  }

  @ParameterizedTest
  @CsvSource({"RSA,1024,at least 2048 bits", "Ed25519,255,an EC or RSA key"})
  void aRootWithAnUnfitKeyIsRefused(String algorithm, int bits, String remedy) {
    TestRoot own = TestRoot.of(algorithm, bits);

    assertThatThrownBy(() -> CertificateAuthority.of(own.certificate(), own.pkcs8(), time))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(remedy);
  }

  @Test
  void aKeyThatCannotBeReadIsRefusedWithTheCause() throws IOException {
    TestRoot own = TestRoot.of("EC", 256);
    String pem = own.traditional();
    String begin = "BEGIN EC PRIVATE KEY-----\n";

    Map.of(
            own.pkcs8().replace("PRIVATE", "ENCRYPTED PRIVATE"), "passphrase",
            pem.replace(begin, begin + "Proc-Type: 4,ENCRYPTED\n"), "passphrase",
            pem.replace(begin, begin + "MH8A"), "damaged",
            pem.substring(0, pem.length() - 40), "truncated",
            pem.replace("EC PRIVATE", "OPENSSH PRIVATE"), "convert it to PKCS #8")
        .forEach((text, cause) ->
            assertThatThrownBy(() -> CertificateAuthority.of(own.certificate(), text, time))
                .isInstanceOf(InvalidSpecException.class)
                .hasMessageContaining(cause));
  }

  @Test
  void aRootOnItsLastYearIsRefused() {
    String root = Certificates.pem(List.of(authority.root()));
    String own = Certificates.pem(authority.key());
    time.advance(Duration.ofDays(20 * 365 - 100));

    assertThatThrownBy(() -> CertificateAuthority.of(root, own, time))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("expires too soon");
  }

  @Test
  void credentialsShowNoKey() {
    NodeCredentials credentials = new NodeCredentials(key.getPrivate(), issue(authority), trust);

    assertThat(credentials.toString())
        .isEqualTo("NodeCredentials[" + NODE + " until " + credentials.expires() + "]");
  }
}
