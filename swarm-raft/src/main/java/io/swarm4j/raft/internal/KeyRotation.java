package io.swarm4j.raft.internal;

import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Rotates the data key through the Raft log. A special log entry carries the new key, encrypted
 * with the previous key. This class is not thread-safe.
 */
final class KeyRotation {
  /**
   * The first byte of a key rotation entry. Other entries start with the version byte of {@link
   * Seal}.
   */
  private static final byte MARK = 'K';

  private static final byte[] CONTEXT = {MARK};

  private final KeyVault vault;
  private final Seal seal;

  /** Index of the last log entry that may be encrypted with a key older than the newest key. */
  private long lastIndexWithOldKey = -1;

  /** The number of the key that encrypts the last applied entry. */
  private int lastAppliedKey;

  KeyRotation(KeyVault vault, Seal seal) {
    this.vault = vault;
    this.seal = seal;
  }

  /** Creates the log entry that activates the newest key of {@code next}. */
  static Proposal proposal(Seal seal, KeyRing next) {
    byte[] sealed = seal.seal(next.newestOnly().toBytes(), CONTEXT);
    byte[] entry = ByteBuffer.allocate(1 + sealed.length).put(MARK).put(sealed).array();
    return new Proposal(List.of(), entry);
  }

  static boolean isRotationEntry(ByteBuffer entry) {
    return entry.hasRemaining() && entry.get(entry.position()) == MARK;
  }

  /** Decrypts a key rotation entry, and returns a ring that contains only the new key. */
  static KeyRing keyIn(ByteBuffer entry, Seal seal) {
    return KeyRing.parse(seal.open(entry.slice().position(1), CONTEXT));
  }

  /**
   * Applies a key rotation entry from the Raft log. The new key is first saved to disk, and then
   * used for encryption. Keys are numbered consecutively. If the new key does not have the next
   * number, this method changes no keys and returns false.
   */
  boolean apply(ByteBuffer entry, long index) {
    lastIndexWithOldKey = index;
    KeyRing next = keyIn(entry, seal);
    KeyRing present = vault.ring();
    if (next.newest() != present.newest() + 1) {
      // Ignores the key in this log entry, because it is not the direct successor of the current
      // key. Either it is already active, or a concurrent key rotation was applied first.
      return false;
    }
    vault.store(present.and(next));
    seal.use(vault.ring());
    return true;
  }

  /**
   * Records the index of an applied log entry if the entry is encrypted with an old key. Old keys
   * are kept until the last such entry has been removed from the log.
   */
  void applied(ByteBuffer entry, long index) {
    lastAppliedKey = Seal.dataKey(entry);
    if (lastAppliedKey < vault.ring().newest()) {
      lastIndexWithOldKey = index;
    }
  }

  /**
   * Records that a snapshot of the log up to {@code index} was loaded. It is unknown which keys
   * encrypted the log entries up to that index, so the old encryption keys are kept until those
   * entries have been removed.
   */
  void restored(long index) {
    lastIndexWithOldKey = index;
  }

  /**
   * Deletes the old keys if no remaining entry needs them. Called after the entries before {@code
   * firstIndex} have been removed from the log.
   */
  void compacted(long firstIndex) {
    // Entries with an old key can follow a rotation, until the leader has used the new key.
    if (firstIndex > lastIndexWithOldKey && lastAppliedKey == vault.ring().newest()) {
      vault.store(vault.ring().newestOnly());
      seal.use(vault.ring());
    }
  }
}
