package io.swarm4j.raft.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log.Replica;
import io.swarm4j.store.internal.LogEntry;

/**
 * Prevents a replica's state from moving backwards when its Raft member is reopened and replays the
 * log. It drops snapshots and entries that are older than the state already delivered.
 */
final class ResumedReplica implements Replica {
  private final Replica replica;
  private volatile long revision = -1;

  ResumedReplica(Replica replica) {
    this.replica = replica;
  }

  @Override
  public void restore(View state) {
    if (state.revision() >= revision) {
      revision = state.revision();
      replica.restore(state);
    }
  }

  @Override
  public void committed(LogEntry entry) {
    if (entry.revision() > revision) {
      revision = entry.revision();
      replica.committed(entry);
    }
  }

  @Override
  public void termBegan(long term) {
    replica.termBegan(term);
  }

  @Override
  public void leadershipGained(long term) {
    replica.leadershipGained(term);
  }

  @Override
  public void leadershipLost() {
    replica.leadershipLost();
  }

  @Override
  public void failed(UnavailableException why) {
    replica.failed(why);
  }

  @Override
  public View state() {
    return replica.state();
  }
}
