package io.swarm4j.security.internal;

import io.swarm4j.model.SwarmException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses private keys in PKCS #8 format and in OpenSSL's traditional formats, which are PKCS #1 for
 * RSA and SEC 1 for elliptic curves. Error messages never contain key material.
 */
public final class PrivateKeys {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z]+ )?PRIVATE KEY-----");
  private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA");

  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  /** The DER tag of the element that names the curve in a SEC 1 key. */
  private static final int PARAMETERS = 0xa0;

  private static final byte[] VERSION = HexFormat.of().parseHex("020100");
  private static final byte[] RSA_ENCRYPTION =
      HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC_PUBLIC_KEY = HexFormat.of().parseHex("06072a8648ce3d0201");

  private PrivateKeys() {}

  /**
   * Parses the first private key in a PEM text.
   *
   * @throws SwarmException if the text contains no key, or the key is encrypted or malformed
   */
  public static PrivateKey parse(String pem) {
    Matcher begin = BEGIN.matcher(pem);
    if (!begin.find()) {
      throw new SwarmException("the text contains no private key in PEM format");
    }
    String form = begin.group(1) == null ? "" : begin.group(1).strip();
    int end = pem.indexOf("-----END ", begin.end());
    if (end < 0) {
      throw unreadable("it is truncated, because its END line is missing");
    }
    String body = pem.substring(begin.end(), end);
    if (form.equals("ENCRYPTED") || body.contains("Proc-Type:")) {
      throw unreadable("it is encrypted; 'openssl pkey -in KEY -out PLAIN' removes the passphrase");
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(body);
      return read(
          switch (form) {
            case "" -> der;
            case "RSA" -> pkcs8(element(SEQUENCE, RSA_ENCRYPTION), der);
            case "EC" -> pkcs8(element(SEQUENCE, EC_PUBLIC_KEY, curve(der)), der);
            default ->
                throw unreadable("its format " + form + " is not supported; convert it to PKCS #8");
          });
    } catch (IllegalArgumentException | BufferUnderflowException damaged) {
      throw unreadable("it is damaged");
    }
  }

  /**
   * Decodes a private key from its PKCS #8 encoding.
   *
   * @throws SwarmException if the key is malformed, or its algorithm or curve is not supported
   */
  public static PrivateKey read(byte[] pkcs8) {
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (GeneralSecurityException another) {
        // The key does not use this algorithm, so try the next one.
      }
    }
    throw unreadable("it is damaged, or its algorithm or curve is unknown");
  }

  /** Returns whether the private key and the public key belong to the same key pair. */
  public static boolean arePair(PrivateKey key, PublicKey publicKey) {
    if (key instanceof RSAKey one && publicKey instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    try {
      byte[] probe = {1, 2, 3};
      Signature signer = Signature.getInstance(signatureAlgorithm(key));
      signer.initSign(key);
      signer.update(probe);
      byte[] signature = signer.sign();
      signer.initVerify(publicKey);
      signer.update(probe);
      return signer.verify(signature);
    } catch (GeneralSecurityException unfit) {
      return false;
    }
  }

  /**
   * Returns the standard name of the signature algorithm to use with the key, such as {@code
   * SHA256withECDSA}.
   */
  public static String signatureAlgorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "EC" -> "SHA256withECDSA";
      case "RSA", "DSA" -> "SHA256with" + key.getAlgorithm();
      default -> key.getAlgorithm();
    };
  }

  private static SwarmException unreadable(String why) {
    return new SwarmException("a private key cannot be read: " + why);
  }

  private static byte[] pkcs8(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key));
  }

  private static byte[] curve(byte[] sec1) {
    return content(content(sec1, SEQUENCE), PARAMETERS);
  }

  /** Returns the content of the first element with the given tag in a sequence of DER elements. */
  private static byte[] content(byte[] elements, int wanted) {
    ByteBuffer der = ByteBuffer.wrap(elements);
    while (true) {
      int tag = Byte.toUnsignedInt(der.get());
      int length = Byte.toUnsignedInt(der.get());
      if (length == 0x81) {
        length = Byte.toUnsignedInt(der.get());
      } else if (length == 0x82) {
        length = Short.toUnsignedInt(der.getShort());
      }
      byte[] content = new byte[length];
      der.get(content);
      if (tag == wanted) {
        return content;
      }
    }
  }

  /**
   * Encodes a DER element whose content is the concatenation of the parts. The content must be
   * smaller than 64 KiB.
   */
  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    if (content.size() > 0xff) {
      der.write(0x82);
      der.write(content.size() >> 8);
    } else if (content.size() > 0x7f) {
      der.write(0x81);
    }
    der.write(content.size());
    der.writeBytes(content.toByteArray());
    return der.toByteArray();
  }
}
