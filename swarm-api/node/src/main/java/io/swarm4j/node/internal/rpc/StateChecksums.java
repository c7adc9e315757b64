package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Id;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checksums of the objects that a worker node has received to configure its networking. When the
 * worker reconnects, they let any leader send only part of those objects instead of all. The
 * objects are divided into buckets by id, and the leader resends only the buckets whose checksums
 * differ from its own.
 *
 * <p>The checksum of a bucket is the XOR of the hashes of its objects, so adding and removing an
 * object are the same operation. Only leaders compute hashes. A worker updates its checksums with
 * the hashes that it receives. This class is not thread-safe.
 */
public final class StateChecksums {
  /** The number of buckets. This value is part of the wire protocol and must not change. */
  public static final int BUCKETS = 256;

  private static final long BUCKET_BITS = BUCKETS - 1;

  private final long[] sums = new long[BUCKETS];

  public static int bucket(Id id) {
    return bucket(id.hi() ^ id.lo());
  }

  private static int bucket(long hash) {
    return (int) (hash & BUCKET_BITS);
  }

  /**
   * Returns the hash of an encoded object. The lowest byte of the hash is the number of the
   * object's bucket.
   */
  public static long hash(Id id, byte[] encoded) {
    long digest = ByteBuffer.wrap(Sha256.of(encoded)).getLong();
    return (digest & ~BUCKET_BITS) | bucket(id);
  }

  /**
   * XORs an object's hash into the checksum of the object's bucket. The first call for a hash adds
   * the object to the checksum, and a second call removes it again.
   */
  public void toggle(long hash) {
    sums[bucket(hash)] ^= hash & ~BUCKET_BITS;
  }

  /**
   * Returns the nonzero checksums as a list, with the bucket's number in the lowest byte of each
   * value. Passing each value to {@link #toggle} on an empty instance creates a copy of this
   * instance.
   */
  public List<Long> hashes() {
    List<Long> hashes = new ArrayList<>();
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      if (sums[bucket] != 0) {
        hashes.add(sums[bucket] | bucket);
      }
    }
    return hashes;
  }

  /**
   * Updates the checksums of a worker node's network state with a message from the manager, and
   * returns the updated checksums. After a reconnect, the leader uses the checksums to send only
   * the parts of the state that differ.
   *
   * <p>Returns null if the checksums are unknown. This is the case after a {@code
   * FromManager.Reachable} message, which is the older format for state updates and carries no
   * hashes.
   *
   * @param before the current checksums, which are modified in place, or null if there are none
   */
  public static @Nullable StateChecksums after(
      @Nullable StateChecksums before, FromManager message) {
    if (message instanceof NetworkDelta delta) {
      StateChecksums after = before == null ? new StateChecksums() : before;
      delta.cleared().forEach(bucket -> after.sums[bucket] = 0);
      delta.hashes().forEach(after::toggle);
      return after;
    }
    return message instanceof FromManager.Reachable ? null : before;
  }

  /**
   * Returns the buckets whose checksums differ from those of {@code other}. If {@code other} is
   * null, all buckets differ.
   */
  public BitSet differences(@Nullable StateChecksums other) {
    BitSet differing = new BitSet(BUCKETS);
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      differing.set(bucket, other == null || other.sums[bucket] != sums[bucket]);
    }
    return differing;
  }

  public byte[] toBytes() {
    byte[] bytes = new byte[BUCKETS * Long.BYTES];
    ByteBuffer.wrap(bytes).asLongBuffer().put(sums);
    return bytes;
  }

  /**
   * Parses the output of {@link #toBytes}, or returns null if the input is null or has the wrong
   * length.
   */
  public static @Nullable StateChecksums parse(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length != BUCKETS * Long.BYTES) {
      return null;
    }
    StateChecksums parsed = new StateChecksums();
    ByteBuffer.wrap(bytes).asLongBuffer().get(parsed.sums);
    return parsed;
  }
}
