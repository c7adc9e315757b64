package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Id;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checksums of a worker's network state, by which any leader resumes its session: the objects are
 * spread over buckets by id, and only the buckets that differ are sent again.
 *
 * <p>The checksum of a bucket is the XOR of its objects' hashes, so adding and removing an object
 * are the same operation. Leaders compute the hashes; a worker only applies what it is sent. Not
 * thread-safe.
 */
public final class StateChecksums {
  /** Part of the protocol. */
  public static final int BUCKETS = 256;

  private static final long BUCKET_BITS = BUCKETS - 1;

  private final long[] sums = new long[BUCKETS];

  public static int bucket(Id id) {
    return bucket(id.hi() ^ id.lo());
  }

  private static int bucket(long hash) {
    return (int) (hash & BUCKET_BITS);
  }

  /** The hash of an encoded object, with its bucket in the lowest byte. */
  public static long hash(Id id, byte[] encoded) {
    try {
      long digest = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(encoded)).getLong();
      return (digest & ~BUCKET_BITS) | bucket(id);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java has SHA-256", impossible);
    }
  }

  /** Adds or removes the object with a hash. */
  public void toggle(long hash) {
    sums[bucket(hash)] ^= hash & ~BUCKET_BITS;
  }

  /** The fewest hashes that give these checksums. */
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
   * A worker's checksums after a message.
   *
   * @param before is changed; null, as is the result, if no leader can build on what the worker has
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

  /** The buckets in which {@code other} differs; all if it is null. */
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

  /** Reads {@link #toBytes}; null for anything else. */
  public static @Nullable StateChecksums parse(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length != BUCKETS * Long.BYTES) {
      return null;
    }
    StateChecksums parsed = new StateChecksums();
    ByteBuffer.wrap(bytes).asLongBuffer().get(parsed.sums);
    return parsed;
  }
}
