package io.swarm4j.node.internal.pki;

import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.PrivateKeys;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A self-signed root certificate and its key, like those that a user supplies. */
public record TestRoot(String certificate, KeyPair pair) {

  public static TestRoot of(String algorithm, int bits) {
    return of(algorithm, bits, Instant.parse("2200-01-01T00:00:00Z"));
  }

  public static TestRoot of(String algorithm, int bits, Instant until) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      KeyPair pair = generator.generateKeyPair();
      X500Principal name = new X500Principal("CN=own");
      String signature =
          algorithm.equals("Ed25519")
              ? algorithm
              : PrivateKeys.signatureAlgorithm(pair.getPrivate());
      var signed =
          new JcaX509v3CertificateBuilder(
                  name,
                  BigInteger.ONE,
                  Date.from(Instant.EPOCH),
                  Date.from(until),
                  name,
                  pair.getPublic())
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
              .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate()));
      return new TestRoot(
          Certificates.pem(List.of(new JcaX509CertificateConverter().getCertificate(signed))),
          pair);
    } catch (GeneralSecurityException | IOException | OperatorCreationException unfit) {
      throw new AssertionError(unfit);
    }
  }

  public String pkcs8() {
    return Certificates.pem(pair.getPrivate());
  }

  /**
   * Returns the key in the PEM format of {@code openssl genrsa -traditional} or {@code openssl
   * ecparam -genkey}.
   */
  public String traditional() throws IOException {
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded());
    if (pair.getPrivate() instanceof ECPrivateKey ec) {
      var curve = info.getPrivateKeyAlgorithm().getParameters();
      int bits = ec.getParams().getOrder().bitLength();
      return block("EC PARAMETERS", curve.toASN1Primitive().getEncoded())
          + block(
              "EC PRIVATE KEY",
              new org.bouncycastle.asn1.sec.ECPrivateKey(bits, ec.getS(), curve).getEncoded());
    }
    return block("RSA PRIVATE KEY", info.parsePrivateKey().toASN1Primitive().getEncoded());
  }

  private static String block(String type, byte[] der) {
    String lines = Base64.getMimeEncoder().encodeToString(der);
    return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
  }
}
