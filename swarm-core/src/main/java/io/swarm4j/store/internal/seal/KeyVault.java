package io.swarm4j.store.internal.seal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.seal.LockedException;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a manager stores its data keys, encrypted with a key-encryption key.
 *
 * <p>If managers are locked, the key-encryption key is the swarm's unlock key, and is not stored on
 * disk. Otherwise it is stored in a second file that only its owner can read. This class is
 * thread-safe. The file has this layout:
 *
 * <pre>
 *  0 magic     8 bytes
 *  8 locked    1 byte, 1 if the unlock key is needed
 *  9 nonce     12 bytes
 * 21 key ring, encrypted with AES-256-GCM
 *    checksum  4 bytes, CRC32C of all preceding bytes, to distinguish damage from a wrong key
 * </pre>
 */
public final class KeyVault {
  private static final String KEYS = "data-keys";
  private static final String KEY_OF_KEYS = "data-keys.key";

  /**
   * Returns whether the file has the name of the data key file, or of the file with the key that
   * encrypts the data keys.
   *
   * @since 0.2.0
   */
  public static boolean isPartOfOne(Path file) {
    return Set.of(KEYS, KEY_OF_KEYS).contains(file.getFileName().toString());
  }

  private static final long MAGIC = 0x53574D344A4B5931L; // The ASCII bytes of "SWM4JKY1".
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = Long.BYTES + 1;
  private static final int MIN_BYTES = HEADER_BYTES + NONCE_BYTES + 16 + Integer.BYTES;

  private final Path directory;
  private final Chance chance = Chance.secure();
  private KeyRing ring;
  private byte[] keyEncryptionKey;
  private boolean locked;

  private KeyVault(Path directory, KeyRing ring, byte[] keyEncryptionKey, boolean locked) {
    this.directory = directory;
    this.ring = ring;
    this.keyEncryptionKey = keyEncryptionKey;
    this.locked = locked;
  }

  /** Returns whether a manager's directory contains a vault. */
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(KEYS));
  }

  /**
   * Creates an unlocked vault with the given keys. The directory is created if it does not exist.
   *
   * @throws UnavailableException if the files cannot be written
   */
  public static KeyVault create(Path directory, KeyRing ring) {
    KeyVault vault = new KeyVault(directory, ring, KeyRing.randomKey(Chance.secure()), false);
    vault.save();
    return vault;
  }

  /**
   * Opens the vault in a manager's directory, or creates a vault with a new key if there is none.
   *
   * @param unlockKey the swarm's unlock key, or null if none was provided
   * @throws LockedException if the vault is locked and the unlock key is missing or wrong
   */
  public static KeyVault openOrCreate(Path directory, @Nullable UnlockKey unlockKey) {
    return isIn(directory)
        ? open(directory, unlockKey)
        : create(directory, KeyRing.create(Chance.secure()));
  }

  /** Returns whether the directory contains a vault that can only be opened with the unlock key. */
  public static boolean isLocked(Path directory) {
    if (!isIn(directory)) {
      return false;
    }
    byte[] file = read(directory.resolve(KEYS));
    // Reports a damaged file as not locked. The caller then opens the vault, which reports the
    // damage.
    return hasValidChecksum(file) && file[Long.BYTES] == 1;
  }

  /**
   * Opens the vault in a manager's directory.
   *
   * @param unlockKey the swarm's unlock key, or null if none was provided
   * @throws LockedException if the vault is locked and the unlock key is missing or wrong
   * @throws CorruptDataException if a file of the vault is damaged
   * @throws UnavailableException if a file of the vault cannot be read
   */
  public static KeyVault open(Path directory, @Nullable UnlockKey unlockKey) {
    Path file = directory.resolve(KEYS);
    ByteBuffer in = ByteBuffer.wrap(read(file));
    if (in.capacity() >= MIN_BYTES) {
      Magic.requireKnownVersion(file.toString(), in.getLong(0), MAGIC);
    }
    if (!hasValidChecksum(in.array()) || in.getLong(0) != MAGIC) {
      throw new CorruptDataException(
          file
              + " is damaged, and this manager's log cannot be decrypted without it; restore"
              + " the file, or move the directory aside and let the manager join again");
    }
    boolean locked = in.get(Long.BYTES) == 1;
    if (locked && unlockKey == null) {
      throw LockedException.keyNeeded();
    }
    byte[] key =
        locked && unlockKey != null ? unlockKey.bytes() : read(directory.resolve(KEY_OF_KEYS));
    return new KeyVault(directory, decrypt(in, key, locked, file), key, locked);
  }

  private static boolean hasValidChecksum(byte[] file) {
    return file.length >= MIN_BYTES
        && ByteBuffer.wrap(file).getInt(file.length - Integer.BYTES) == checksum(file);
  }

  @SuppressWarnings("ByteBufferBackingArray") // The buffer wraps a whole array.
  private static KeyRing decrypt(ByteBuffer file, byte[] key, boolean locked, Path name) {
    byte[] nonce = new byte[NONCE_BYTES];
    file.get(HEADER_BYTES, nonce);
    int at = HEADER_BYTES + NONCE_BYTES;
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, nonce, locked);
      return KeyRing.parse(cipher.doFinal(file.array(), at, file.capacity() - at - Integer.BYTES));
    } catch (GeneralSecurityException | IllegalArgumentException refused) {
      if (locked) {
        throw LockedException.wrongKey();
      }
      throw new CorruptDataException(
          name.resolveSibling(KEY_OF_KEYS)
              + " is damaged, or is not the key for "
              + name
              + "; restore both files, or move the directory aside and let the manager join again",
          refused);
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce, boolean locked)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    cipher.updateAAD(new byte[] {(byte) (locked ? 1 : 0)});
    return cipher;
  }

  /** Returns the stored data keys. */
  public synchronized KeyRing ring() {
    return ring;
  }

  /** Returns whether the manager needs the unlock key for its next start. */
  public synchronized boolean isLocked() {
    return locked;
  }

  /**
   * Replaces the stored data keys. Does nothing if they are unchanged.
   *
   * @throws UnavailableException if the keys cannot be written; the vault then keeps its previous
   *     keys, and the call can be retried
   */
  public synchronized void store(KeyRing newRing) {
    if (newRing.equals(ring)) {
      return;
    }
    KeyRing former = ring;
    ring = newRing;
    try {
      save();
    } catch (RuntimeException failed) {
      ring = former;
      throw failed;
    }
  }

  /**
   * Locks the vault with the given key, or unlocks it. A manager with a locked vault needs the
   * unlock key to start. Does nothing if the setting is unchanged.
   *
   * @param unlockKey the key that the next start requires, or null to require no key
   * @throws UnavailableException if the vault cannot be written; it then keeps its previous
   *     setting, and the call can be retried
   */
  public synchronized void lock(@Nullable UnlockKey unlockKey) {
    boolean fits =
        unlockKey == null ? !locked : locked && unlockKey.equals(UnlockKey.of(keyEncryptionKey));
    if (fits) {
      return;
    }
    byte[] formerKey = keyEncryptionKey;
    boolean wasLocked = locked;
    keyEncryptionKey = unlockKey == null ? KeyRing.randomKey(chance) : unlockKey.bytes();
    locked = unlockKey != null;
    try {
      save();
    } catch (RuntimeException failed) {
      keyEncryptionKey = formerKey;
      locked = wasLocked;
      throw failed;
    }
  }

  /**
   * Writes the vault to disk. The data keys are stored encrypted with a key-encryption key.
   *
   * <p>If the vault is unlocked, the key-encryption key is written to its own file, before the data
   * keys. If the vault is locked, that file is deleted after the data keys have been written. A
   * crash in between is harmless, because the leftover file no longer decrypts anything.
   */
  private void save() {
    Path key = directory.resolve(KEY_OF_KEYS);
    try {
      Files.createDirectories(directory);
      if (!locked) {
        SafeFile.write(key, keyEncryptionKey);
      }
      SafeFile.write(directory.resolve(KEYS), encrypt());
      if (locked) {
        Files.deleteIfExists(key);
      }
    } catch (IOException failed) {
      throw new UnavailableException(
          "the data keys cannot be saved in "
              + directory
              + ": "
              + FileErrors.reason(failed, directory),
          failed);
    }
  }

  private byte[] encrypt() {
    byte[] nonce =
        ByteBuffer.allocate(NONCE_BYTES)
            .putLong(chance.nextLong())
            .putInt((int) chance.nextLong())
            .array();
    try {
      byte[] sealed =
          cipher(Cipher.ENCRYPT_MODE, keyEncryptionKey, nonce, locked).doFinal(ring.toBytes());
      ByteBuffer out =
          ByteBuffer.allocate(HEADER_BYTES + NONCE_BYTES + sealed.length + Integer.BYTES);
      out.putLong(MAGIC).put((byte) (locked ? 1 : 0)).put(nonce).put(sealed);
      out.putInt(checksum(out.array()));
      return out.array();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("AES-GCM encryption failed", impossible);
    }
  }

  private static int checksum(byte[] file) {
    CRC32C crc = new CRC32C();
    crc.update(file, 0, file.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException failed) {
      throw new UnavailableException(
          file
              + " cannot be read, and this manager's log cannot be decrypted without it: "
              + FileErrors.reason(failed, file)
              + "; restore the file or its permissions, or move the directory aside and let the manager join again",
          failed);
    }
  }
}
