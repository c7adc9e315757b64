package io.swarm4j.security.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Sha256;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Parses, encodes and fingerprints X.509 certificates and keys. */
public final class Certificates {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");
  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private Certificates() {}

  /**
   * Parses all certificates in a PEM text.
   *
   * @param pem one or more certificates in PEM format
   * @throws SwarmException if the text contains no certificate, or a certificate is malformed
   */
  public static List<X509Certificate> parse(String pem) {
    // Collect only the certificate blocks, because the text may also contain keys.
    StringBuilder blocks = new StringBuilder();
    CERTIFICATE.matcher(pem).results().forEach(block -> blocks.append(block.group()).append('\n'));
    byte[] encoded = blocks.toString().getBytes(StandardCharsets.US_ASCII);
    try {
      List<X509Certificate> certificates = new ArrayList<>();
      for (Certificate each :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(encoded))) {
        certificates.add((X509Certificate) each);
      }
      if (certificates.isEmpty()) {
        throw new SwarmException(
            "the text contains no PEM certificate; it must have a BEGIN CERTIFICATE block");
      }
      return certificates;
    } catch (CertificateException damaged) {
      throw new SwarmException("a certificate cannot be read: " + damaged.getMessage(), damaged);
    }
  }

  /** Encodes the certificates as consecutive PEM blocks. */
  public static String pem(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    certificates.forEach(each -> text.append(block("CERTIFICATE", der(each))));
    return text.toString();
  }

  /** Encodes a private key as an unencrypted PEM block. The result must be kept secret. */
  public static String pem(PrivateKey key) {
    return block("PRIVATE KEY", key.getEncoded());
  }

  private static String block(String type, byte[] bytes) {
    return "-----BEGIN "
        + type
        + "-----\n"
        + LINES.encodeToString(bytes)
        + "\n-----END "
        + type
        + "-----\n";
  }

  /**
   * Parses the first private key in a PEM text. The key must be unencrypted, and in PKCS #8, PKCS
   * #1 or SEC 1 format.
   *
   * @throws SwarmException if the text contains no key, or the key is encrypted or malformed. The
   *     message does not quote the key
   */
  public static PrivateKey parseKey(String pem) {
    return PrivateKeys.parse(pem);
  }

  /**
   * Decodes a private key from its PKCS #8 encoding.
   *
   * @throws SwarmException if the key is malformed, or its algorithm is not supported
   */
  public static PrivateKey readKey(byte[] pkcs8) {
    return PrivateKeys.read(pkcs8);
  }

  /** Returns the SHA-256 hash of the certificate's DER encoding. */
  public static byte[] sha256(X509Certificate certificate) {
    return Sha256.of(der(certificate));
  }

  /**
   * Returns the fingerprint that identifies a certificate in messages, which is its SHA-256 hash in
   * hexadecimal.
   */
  public static String fingerprint(X509Certificate certificate) {
    return HexFormat.of().formatHex(sha256(certificate));
  }

  /**
   * Returns the fingerprint that identifies a public key in messages, which is its SHA-256 hash in
   * hexadecimal.
   */
  public static String fingerprint(PublicKey key) {
    return HexFormat.of().formatHex(Sha256.of(key.getEncoded()));
  }

  private static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateException damaged) {
      throw new SwarmException("a certificate cannot be encoded as DER", damaged);
    }
  }
}
