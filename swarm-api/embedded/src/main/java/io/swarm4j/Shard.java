package io.swarm4j;

/** The lease on one of a fixed number of parts of a work. Tokens rise for each part. */
public interface Shard extends Lease {

  /** Which part, from 0 to {@code count() - 1}. */
  int index();

  /** How many parts there are. Shards with different counts never run at the same time. */
  int count();
}
