package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.store.State;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RevisionWaitsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("manager");
  private final Follower follower = new Follower();
  private final RevisionWaits waits = new RevisionWaits(follower.store, loop);
  private final List<String> events = new ArrayList<>();

  @Test
  void commitWithoutChangesEndsAWaitAndOtherWaitsTimeOut() {
    await(1);
    await(2);

    follower.commit(1);
    assertThat(events).containsExactly("reached 1");

    time.advance(LIMIT.multipliedBy(2));
    follower.commit(2);
    assertThat(events).containsExactly("reached 1", "missed 2");
  }

  @Test
  void snapshotEndsAWaitAndLaterCommitsAreStillNoticed() {
    Follower other = new Follower();
    other.commit(1);
    other.commit(2);
    await(1);
    await(3);

    follower.replica.restore(other.store.view());
    time.settle();
    assertThat(events).containsExactly("reached 1");

    follower.commit(3);
    assertThat(events).containsExactly("reached 1", "reached 3");
  }

  private void await(long revision) {
    waits.await(
        revision,
        LIMIT,
        () -> events.add("reached " + revision),
        () -> events.add("missed " + revision));
  }

  private final class Follower implements Log {
    final Store store = new Store(loop, this);
    Replica replica;

    Follower() {
      store.open();
    }

    void commit(long revision) {
      replica.committed(new LogEntry(1, revision, time.now(), List.of(), List.of()));
      time.settle();
    }

    @Override
    public void open(Replica opened) {
      replica = opened;
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      throw new AssertionError("a follower proposes nothing");
    }

    @Override
    public int fullEntrySize(State head) {
      return Integer.MAX_VALUE;
    }

    @Override
    public void close() {}
  }
}
