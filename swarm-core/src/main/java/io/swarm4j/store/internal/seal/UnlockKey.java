package io.swarm4j.store.internal.seal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Payload;
import io.swarm4j.time.Chance;
import java.security.MessageDigest;
import java.util.Base64;

/**
 * The key that is needed to start a locked manager. Its text form is the same as Docker's, namely
 * {@code SWMKEY-1-} followed by 32 bytes in Base64 without padding.
 */
public final class UnlockKey {
  private static final String PREFIX = "SWMKEY-1-";

  private final byte[] bytes;

  private UnlockKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Generates a random key. */
  public static UnlockKey create(Chance secure) {
    return new UnlockKey(KeyRing.randomKey(secure));
  }

  /**
   * Parses the text form of a key.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the text is not a valid key; the message does
   *     not contain the text
   */
  public static UnlockKey parse(String text) {
    byte[] bytes = new byte[0];
    String key = text.strip();
    if (key.startsWith(PREFIX)) {
      try {
        bytes = Base64.getDecoder().decode(key.substring(PREFIX.length()));
      } catch (IllegalArgumentException notBase64) {
        bytes = new byte[0];
      }
    }
    Check.of("UnlockKey")
        .that(bytes.length == KeyRing.KEY_BYTES, "key", "…", "a key of the form " + PREFIX + "…")
        .orThrow();
    return new UnlockKey(bytes);
  }

  /** Creates a key from its raw bytes, as returned by {@link #payload}. */
  public static UnlockKey of(Payload bytes) {
    return of(bytes.bytes());
  }

  /** Returns the raw bytes of this key, which must be kept secret. */
  public Payload payload() {
    return new Payload(bytes);
  }

  static UnlockKey of(byte[] bytes) {
    return new UnlockKey(bytes);
  }

  byte[] bytes() {
    return bytes;
  }

  /** Returns the text form of this key, which must be kept secret. */
  public String text() {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnlockKey key && MessageDigest.isEqual(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return bytes[0] << 8 | bytes[1];
  }

  @Override
  public String toString() {
    return PREFIX + "…";
  }
}
