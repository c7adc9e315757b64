package io.swarm4j.node.internal.pki;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.PrivateKeys;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * Issues X.509 certificates with Docker's parameters. Keys use the curve P-256, a root is valid for
 * twenty years, and certificates are backdated by an hour to tolerate clock skew.
 *
 * <p>An instance holds a root certificate, its private key, and the chain that is appended to each
 * issued certificate. This class is immutable and thread-safe.
 */
public final class CertificateAuthority {
  private static final int MIN_RSA_BITS = 2048;
  private static final X500Principal ROOT = new X500Principal("CN=swarm-ca");
  private static final Duration ROOT_LIFE = Duration.ofDays(20 * 365);
  static final Duration BACKDATED = Duration.ofHours(1);

  /**
   * Returns the time at which a certificate was issued. This class starts each certificate's
   * validity an hour before issuing it, so the result is {@code notBefore} plus one hour. For a
   * certificate from another authority, the result may therefore be too late.
   */
  static Instant issued(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(BACKDATED);
  }

  /** The minimum remaining validity of a root certificate that a user supplies. */
  private static final Duration MIN_ROOT_LIFE = Duration.ofDays(365);

  private final X509Certificate root;
  private final PrivateKey key;
  private final List<X509Certificate> path;
  private final Time time;

  /**
   * Creates an authority that signs with the key of {@code root}.
   *
   * @param path the certificates that are appended to each issued certificate; they lead from this
   *     authority's key to the root that nodes trust, and include that root
   */
  CertificateAuthority(
      X509Certificate root, PrivateKey key, List<X509Certificate> path, Time time) {
    this.root = root;
    this.key = key;
    this.path = List.copyOf(path);
    this.time = time;
  }

  /** Creates an authority with a new key and a self-signed root certificate. */
  public static CertificateAuthority create(Time time) {
    KeyPair pair = newKey();
    X509Certificate root = selfSigned(ROOT, pair, time.now());
    return new CertificateAuthority(root, pair.getPrivate(), List.of(root), time);
  }

  static X509Certificate selfSigned(X500Principal name, KeyPair pair, Instant now) {
    Subject root = Subject.of(name, pair.getPublic());
    return sign(
        root,
        pair.getPrivate(),
        root,
        now.minus(BACKDATED),
        now.plus(ROOT_LIFE),
        List.of(),
        List.of());
  }

  /**
   * Creates an authority from a root certificate and private key that a user supplies in PEM
   * format.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the certificate is not suitable as a root, or
   *     the key does not belong to the certificate
   */
  public static CertificateAuthority of(String rootPem, String keyPem, Time time) {
    List<X509Certificate> given =
        read(() -> Certificates.parse(rootPem), "root", "a certificate in PEM");
    X509Certificate root = given.getFirst();
    PrivateKey key = read(() -> Certificates.parseKey(keyPem), "key", "an EC or RSA key in PEM");
    Check.of("Authority")
        .that(
            given.size() == 1,
            "root",
            given.size() + " certificates",
            "a single certificate: the desired CA certificate cannot contain multiple certificates")
        .that(
            root.getBasicConstraints() >= 0,
            "root",
            root.getSubjectX500Principal(),
            "a CA certificate")
        .that(
            root.getNotAfter().toInstant().isAfter(time.now().plus(MIN_ROOT_LIFE)),
            "root",
            root.getNotAfter().toInstant(),
            "a certificate that is valid for at least another year: CA certificate expires too"
                + " soon")
        .that(
            key instanceof ECKey || key.getAlgorithm().equals("RSA"),
            "key",
            key.getAlgorithm(),
            "an EC or RSA key")
        .that(
            rsaBits(key) == 0 || rsaBits(key) >= MIN_RSA_BITS,
            "key",
            "RSA with " + rsaBits(key) + " bits",
            "at least " + MIN_RSA_BITS + " bits")
        .that(
            PrivateKeys.arePair(key, root.getPublicKey()),
            "key",
            "a key",
            "the private key of the root certificate")
        .orThrow();
    return new CertificateAuthority(root, key, List.of(root), time);
  }

  /**
   * Runs a PEM parser, and converts its failure to a fault for {@code field}. The fault does not
   * quote the input, which may be a secret.
   */
  private static <T> T read(Supplier<T> parser, String field, String accepted) {
    try {
      return parser.get();
    } catch (SwarmException malformed) {
      throw new InvalidSpecException(
          List.of(
              new Fault(
                  Fault.Code.INVALID,
                  field,
                  "unreadable text",
                  accepted + ", but " + malformed.getMessage())));
    }
  }

  private static int rsaBits(PrivateKey key) {
    return key instanceof RSAKey rsa ? rsa.getModulus().bitLength() : 0;
  }

  private static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
    return new JcaContentSignerBuilder(PrivateKeys.signatureAlgorithm(key)).build(key);
  }

  public X509Certificate root() {
    return root;
  }

  public PrivateKey key() {
    return key;
  }

  /** Generates a new P-256 key pair. */
  public static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError("every Java platform has curve P-256", impossible);
    }
  }

  /** Creates a PKCS#10 certificate signing request for the key pair. */
  public static byte[] request(KeyPair pair) {
    try {
      return new JcaPKCS10CertificationRequestBuilder(
              new X500Principal("CN=node"), pair.getPublic())
          .build(signer(pair.getPrivate()))
          .getEncoded();
    } catch (OperatorCreationException | IOException unfit) {
      throw new SwarmException("the certificate request cannot be created", unfit);
    }
  }

  /**
   * Issues a node certificate for the key in a PKCS#10 request.
   *
   * @return the node's certificate, followed by the chain to the root
   * @throws PermissionDeniedException if the request does not prove that the node owns the key
   */
  public List<X509Certificate> issue(byte[] request, NodeIdentity identity, Duration life) {
    return certify(requestedKey(request), identity, life);
  }

  /**
   * Issues a node certificate for a key that was generated in this process, and therefore needs no
   * proof of ownership. Returns the certificate, followed by the chain to the root.
   */
  public List<X509Certificate> certify(PublicKey nodeKey, NodeIdentity identity, Duration life) {
    Instant now = time.now();
    X509Certificate certificate =
        sign(
            Subject.of(root),
            key,
            Subject.of(new X500Principal(identity.subject()), nodeKey),
            now.minus(BACKDATED),
            now.plus(life),
            List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
            List.of());
    List<X509Certificate> chain = new ArrayList<>();
    chain.add(certificate);
    chain.addAll(path);
    return chain;
  }

  private static PublicKey requestedKey(byte[] request) {
    try {
      JcaPKCS10CertificationRequest parsed = new JcaPKCS10CertificationRequest(request);
      PublicKey asked = parsed.getPublicKey();
      if (!parsed.isSignatureValid(new JcaContentVerifierProviderBuilder().build(asked))) {
        throw new PermissionDeniedException("the certificate request is not signed by its key");
      }
      return asked;
    } catch (IOException
        | GeneralSecurityException
        | PKCSException
        | OperatorCreationException damaged) {
      throw new PermissionDeniedException("the certificate request cannot be read", damaged);
    }
  }

  /**
   * Cross-signs another root certificate, so that nodes that trust this root also accept the
   * certificates issued by the other root.
   */
  X509Certificate crossSign(X509Certificate other) {
    Instant now = time.now();
    return sign(
        Subject.of(root),
        key,
        Subject.of(other),
        now.minus(BACKDATED),
        root.getNotAfter().toInstant(),
        List.of(),
        List.of());
  }

  /**
   * Builds and signs a certificate.
   *
   * @param purposes the extended key usages, or an empty list for a CA certificate
   * @param names the subject alternative names
   */
  static X509Certificate sign(
      Subject issuer,
      PrivateKey issuerKey,
      Subject subject,
      Instant from,
      Instant until,
      List<KeyPurposeId> purposes,
      List<GeneralName> names) {
    boolean authority = purposes.isEmpty();
    try {
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              issuer.name(),
              newSerial(),
              Date.from(from),
              Date.from(until),
              subject.name(),
              subject.key());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
      builder.addExtension(Extension.subjectKeyIdentifier, false, subject.keyId());
      // RFC 5280, section 4.2.1.1, requires this extension, and strict clients reject a certificate
      // without it.
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new AuthorityKeyIdentifier(issuer.keyId().getKeyIdentifier()));
      if (authority) {
        builder.addExtension(
            Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      } else {
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
      }
      if (!names.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(names.toArray(GeneralName[]::new)));
      }
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer(issuerKey)));
    } catch (CertIOException | GeneralSecurityException | OperatorCreationException unfit) {
      throw new SwarmException("the certificate cannot be created", unfit);
    }
  }

  private static BigInteger newSerial() {
    Chance chance = Chance.secure();
    return new BigInteger(Long.toUnsignedString(chance.nextLong()))
        .shiftLeft(63)
        .add(BigInteger.valueOf(chance.nextLong() >>> 1))
        .add(BigInteger.ONE);
  }
}
