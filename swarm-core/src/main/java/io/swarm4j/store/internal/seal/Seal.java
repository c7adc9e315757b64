package io.swarm4j.store.internal.seal;

import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.KeySource;
import io.swarm4j.time.Chance;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts messages with AES-256-GCM, using the keys of a {@link KeyRing}. This class
 * is thread-safe.
 *
 * <p>Several managers share the data keys, so random nonces could collide within days under load.
 * Each instance therefore encrypts with its own key, derived from the data key and a random salt,
 * and uses a counter as the nonce. An encrypted (sealed) message has this layout:
 *
 * <pre>
 *  0 version   1 byte
 *  1 data key  4 bytes, the number of the key in the ring
 *  5 salt      16 bytes
 * 21 nonce     8 bytes
 * 29 ciphertext and authentication tag
 * </pre>
 */
public final class Seal {
  private static final byte VERSION = 1;
  private static final int SALT_BYTES = 16;
  private static final int HEADER_BYTES = 1 + Integer.BYTES + SALT_BYTES + Long.BYTES;
  private static final int TAG_BYTES = 16;
  private static final byte[] PURPOSE = "swarm4j log".getBytes(StandardCharsets.US_ASCII);

  /**
   * Maximum number of cached derived keys. A small cache is enough, because consecutive log entries
   * come from the same leader.
   */
  private static final int MAX_REMEMBERED = 64;

  /** The number of bytes by which an encrypted message is longer than its plaintext. */
  public static final int OVERHEAD = HEADER_BYTES + TAG_BYTES;

  private final Chance chance;
  private final Supplier<KeyRing> missingKeySource;
  private final Map<ByteBuffer, SecretKey> derivedKeys =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ByteBuffer, SecretKey> eldest) {
          return size() > MAX_REMEMBERED;
        }
      };
  private final AtomicInteger oldestOpened = new AtomicInteger(Integer.MAX_VALUE);
  private volatile KeyRing ring;
  private volatile Session session;

  /**
   * Creates a cipher that encrypts with the newest key of the ring.
   *
   * @param secure the source of random salts, which is used on the threads that call this
   *     constructor and {@link #use}
   */
  public Seal(KeyRing ring, Chance secure) {
    this(ring, secure, () -> ring);
  }

  /**
   * Creates a cipher that can fetch missing keys, for a manager that may have missed a key
   * rotation.
   *
   * @param missingKeySource called when a message needs a key that the ring does not have, to
   *     supply a ring with that key; it may block
   */
  public Seal(KeyRing ring, Chance secure, Supplier<KeyRing> missingKeySource) {
    this.chance = secure;
    this.missingKeySource = missingKeySource;
    this.ring = ring;
    this.session = newSession(ring);
  }

  /** Returns the current key ring. */
  public KeyRing ring() {
    return ring;
  }

  /** Replaces the key ring. Further messages are encrypted with the newest key of the new ring. */
  public synchronized void use(KeyRing newRing) {
    ring = newRing;
    session = newSession(newRing);
  }

  private synchronized Session newSession(KeyRing from) {
    byte[] salt =
        ByteBuffer.allocate(SALT_BYTES)
            .putLong(chance.nextLong())
            .putLong(chance.nextLong())
            .array();
    int number = from.newest();
    return new Session(number, salt, derive(from.key(number), salt), new AtomicLong());
  }

  /**
   * Encrypts and authenticates a message.
   *
   * @param context associated data, which must also be passed to {@link #open}
   */
  public byte[] seal(byte[] clear, byte[] context) {
    Session present = session;
    long nonce = present.counter.getAndIncrement();
    ByteBuffer out = ByteBuffer.allocate(OVERHEAD + clear.length);
    out.put(VERSION).putInt(present.dataKey).put(present.salt).putLong(nonce);
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, present.key, nonce, context);
      cipher.doFinal(ByteBuffer.wrap(clear), out);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("AES-GCM encryption failed", impossible);
    }
    return out.array();
  }

  /**
   * Verifies and decrypts a message.
   *
   * @throws CorruptDataException if the message is truncated or modified, or was encrypted with an
   *     unknown key
   */
  public byte[] open(ByteBuffer sealed, byte[] context) {
    if (sealed.remaining() < OVERHEAD || sealed.get(sealed.position()) != VERSION) {
      throw new CorruptDataException(
          "the encrypted data has no valid header; it is damaged, or was not written by this"
              + " version");
    }
    ByteBuffer in = sealed.duplicate();
    in.get();
    int dataKey = in.getInt();
    oldestOpened.accumulateAndGet(dataKey, Math::min);
    byte[] salt = new byte[SALT_BYTES];
    in.get(salt);
    long nonce = in.getLong();
    try {
      ByteBuffer clear = ByteBuffer.allocate(in.remaining() - TAG_BYTES);
      cipher(Cipher.DECRYPT_MODE, key(dataKey, salt), nonce, context).doFinal(in, clear);
      return clear.array();
    } catch (GeneralSecurityException changed) {
      throw new CorruptDataException(
          "the data cannot be decrypted with data key "
              + dataKey
              + "; it was changed or damaged, or encrypted with another key",
          changed);
    }
  }

  /**
   * Returns the number of the oldest data key that has been needed for decryption, or {@link
   * Integer#MAX_VALUE} if nothing has been decrypted.
   */
  public int oldestOpened() {
    return oldestOpened.get();
  }

  /**
   * Returns the number of the data key that a message was encrypted with, or 0 if the buffer is too
   * short to be an encrypted message.
   */
  public static int dataKey(ByteBuffer sealed) {
    return sealed.remaining() < OVERHEAD ? 0 : sealed.getInt(sealed.position() + 1);
  }

  private SecretKey key(int dataKey, byte[] salt) {
    if (!ring.has(dataKey)) {
      // Fetches the missing keys without holding a lock, because the call may block.
      KeyRing more = missingKeySource.get();
      if (more.has(dataKey)) {
        use(more);
      } else if (missingKeySource instanceof KeySource source) {
        source.lacks(dataKey);
      }
    }
    return derived(dataKey, salt);
  }

  private synchronized SecretKey derived(int dataKey, byte[] salt) {
    ByteBuffer name =
        ByteBuffer.allocate(Integer.BYTES + SALT_BYTES).putInt(dataKey).put(salt).flip();
    return derivedKeys.computeIfAbsent(name, _ -> derive(ring.key(dataKey), salt));
  }

  private static SecretKey derive(byte[] dataKey, byte[] salt) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(dataKey, "HmacSHA256"));
      mac.update(PURPOSE);
      return new SecretKeySpec(mac.doFinal(salt), "AES");
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("HMAC-SHA-256 is not available in this JDK", impossible);
    }
  }

  private static Cipher cipher(int mode, SecretKey key, long nonce, byte[] context)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] iv = ByteBuffer.allocate(12).putInt(0).putLong(nonce).array();
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * 8, iv));
    cipher.updateAAD(context);
    return cipher;
  }

  /**
   * The encryption key of this {@code Seal}, and the counter that supplies its nonces. The key is
   * derived from the shared data key with the number {@code dataKey}, and from {@code salt}.
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  private record Session(int dataKey, byte[] salt, SecretKey key, AtomicLong counter) {}
}
