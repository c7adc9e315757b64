package io.swarm4j.testing;

import io.swarm4j.store.State;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A single manager's log whose leadership is controlled by the test. */
public final class LeadershipLog implements Log {
  private Replica replica;
  private long term;

  @Override
  public void open(Replica newReplica) {
    replica = newReplica;
    gain();
  }

  /** Makes the manager the leader in a new term. */
  public void gain() {
    replica.leadershipGained(++term);
  }

  /** Ends the manager's leadership. */
  public void lose() {
    replica.leadershipLost();
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    replica.committed(entry);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public int fullEntrySize(State head) {
    return 4096;
  }

  @Override
  public void close() {
    lose();
  }
}
