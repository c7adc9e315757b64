package io.swarm4j;

/**
 * The lease on one shard of {@linkplain Workers.Builder#sharded sharded work}, which is application
 * code whose work is divided into a fixed number of parts. The fencing tokens increase separately
 * for each shard.
 *
 * @since 0.3.0
 */
public interface Shard extends Lease {

  /** {@return the index of this shard, from 0 to {@code count() - 1}} */
  int index();

  /**
   * Returns the total number of shards. When the number changes, shards with the old number and
   * shards with the new number never run at the same time.
   *
   * @return the number of shards
   */
  int count();
}
