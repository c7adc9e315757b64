package io.swarm4j.security;

import io.swarm4j.model.Check;
import io.swarm4j.model.Payload;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.time.Chance;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The token that a node needs to join a swarm. It has Docker's format, {@code
 * SWMTKN-1-<digest>-<secret>}.
 *
 * <p>The joining node uses the digest to authenticate the swarm, and the swarm uses the secret to
 * admit the node. {@link #toString} does not reveal the secret.
 *
 * @param digest the 32-byte SHA-256 hash of the swarm's root certificate
 * @param secret the 16-byte join secret
 */
public record JoinToken(Payload digest, Payload secret) {
  private static final Pattern FORM = Pattern.compile("SWMTKN-1-([0-9a-z]{50})-([0-9a-z]{25})");
  private static final int RADIX = 36;
  private static final int DIGEST_BYTES = 32;
  private static final int SECRET_BYTES = 16;

  /**
   * Parses a join token, ignoring surrounding white space.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the text is not a join token. The message does
   *     not quote the text
   */
  public static JoinToken parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    boolean fits = form.matches();
    if (fits) {
      BigInteger digest = new BigInteger(form.group(1), RADIX);
      BigInteger secret = new BigInteger(form.group(2), RADIX);
      fits = digest.bitLength() <= DIGEST_BYTES * 8 && secret.bitLength() <= SECRET_BYTES * 8;
      if (fits) {
        return new JoinToken(bytes(digest, DIGEST_BYTES), bytes(secret, SECRET_BYTES));
      }
    }
    Check.of("JoinToken")
        .that(
            fits,
            "token",
            "a text of " + text.length() + " characters",
            "SWMTKN-1-<50 characters>-<25 characters>, as a manager prints it: invalid join token")
        .orThrow();
    throw new AssertionError("the check above has failed");
  }

  /** Returns the token for the swarm that has the given root certificate and join secret. */
  public static JoinToken of(X509Certificate root, Payload secret) {
    return new JoinToken(new Payload(Certificates.sha256(root)), secret);
  }

  /** Generates a new join secret from a cryptographically secure source. */
  public static Payload newSecret() {
    Chance chance = Chance.secure();
    java.nio.ByteBuffer bytes = java.nio.ByteBuffer.allocate(SECRET_BYTES);
    bytes.putLong(chance.nextLong()).putLong(chance.nextLong());
    return new Payload(bytes.array());
  }

  /** Returns whether the certificate is the root certificate whose digest this token contains. */
  public boolean names(X509Certificate root) {
    return MessageDigest.isEqual(digest.bytes(), Certificates.sha256(root));
  }

  /** Compares two secrets in constant time, and returns whether they are equal. */
  public static boolean sameSecret(Payload one, Payload other) {
    return MessageDigest.isEqual(one.bytes(), other.bytes());
  }

  /** Returns the digest of the root certificate in hexadecimal, as messages display it. */
  public String digestHex() {
    return HexFormat.of().formatHex(digest.bytes());
  }

  /**
   * Returns the full token that users copy to a joining node. The result contains the secret, and
   * must not be logged.
   */
  public String text() {
    return "SWMTKN-1-" + base36(digest, 50) + "-" + base36(secret, 25);
  }

  private static String base36(Payload bytes, int width) {
    String digits = new BigInteger(1, bytes.bytes()).toString(RADIX);
    return "0".repeat(width - digits.length()) + digits;
  }

  private static Payload bytes(BigInteger value, int size) {
    // Copies the bytes right-aligned, because the array may have a leading sign byte or be shorter
    // than the required size.
    byte[] all = value.toByteArray();
    byte[] exact = new byte[size];
    int length = Math.min(all.length, size);
    System.arraycopy(all, all.length - length, exact, size - length, length);
    return new Payload(exact);
  }

  @Override
  public String toString() {
    return "JoinToken[digest=" + digestHex() + "]";
  }
}
