package io.swarm4j.time;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;

/**
 * Generates the ids of new objects from a {@link Chance}. The ids are deterministic if that source
 * is seeded. This class is not thread-safe.
 *
 * <p>All bits of an id are random, except in task ids. Consecutive task ids share some bits, as
 * {@link TaskId} explains.
 */
public final class Ids {
  private final Chance chance;
  private long batch;
  private int inBatch;

  public Ids(Chance chance) {
    this.chance = chance;
  }

  public ClusterId cluster() {
    return new ClusterId(chance.nextLong(), chance.nextLong());
  }

  public ConfigId config() {
    return new ConfigId(chance.nextLong(), chance.nextLong());
  }

  public NetworkId network() {
    return new NetworkId(chance.nextLong(), chance.nextLong());
  }

  public NodeId node() {
    return new NodeId(chance.nextLong(), chance.nextLong());
  }

  public ScopeId scope() {
    return new ScopeId(chance.nextLong(), chance.nextLong());
  }

  public SecretId secret() {
    return new SecretId(chance.nextLong(), chance.nextLong());
  }

  public ServiceId service() {
    return new ServiceId(chance.nextLong(), chance.nextLong());
  }

  public TaskId task() {
    if (inBatch == 0) {
      batch = chance.nextLong() & ~TaskId.BATCH_MASK;
    }
    long lo = (chance.nextLong() << Integer.SIZE) | ((int) batch & 0xFFFF_FFFFL) | inBatch;
    inBatch = inBatch + 1 & TaskId.BATCH_MASK;
    return new TaskId(chance.nextLong(), lo);
  }
}
