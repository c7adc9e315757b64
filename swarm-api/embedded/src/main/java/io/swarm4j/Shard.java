package io.swarm4j;

/**
 * The lease on one shard of a sharded worker. Such a worker divides its work into a fixed number of
 * parts, called shards, and is declared with {@link Workers.Builder#sharded}. Each shard has its
 * own increasing sequence of fencing tokens.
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
