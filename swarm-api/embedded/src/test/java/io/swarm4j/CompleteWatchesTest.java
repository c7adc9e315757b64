package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.ConflictException;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch starts from the confirmed state, reports every removal, and survives its listener. */
class CompleteWatchesTest {
  private static final Duration MOMENT = Duration.ofSeconds(2);

  private final VirtualTime time = new VirtualTime(1);
  private final LaggingFollower managers = new LaggingFollower(time);
  private final Records<String> atLeader = managers.leader.records("key", Records.Codec.TEXT);
  private final Records<String> atFollower = managers.follower.records("key", Records.Codec.TEXT);
  private final List<String> reported = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    managers.close();
  }

  private void report(String name, Optional<String> value) {
    reported.add(name + "=" + value.orElse("removed"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewWatchAtALaggingFollowerReportsNoRemovedRecord(boolean cutOffAtFirst) {
    atLeader.put("leaked", "valid");
    managers.catchUp();
    atLeader.remove("leaked");
    atLeader.put("current", "valid");
    if (cutOffAtFirst) {
      managers.loseRequests();
    }

    atFollower.watch(this::report);
    time.advance(Duration.ofMinutes(1));
    managers.heal();
    time.advance(MOMENT);

    assertThat(reported).containsExactly("current=valid");
  }

  @Test
  void aRemovalAndTheNextPutHaveRevisionsOfTheirOwn() {
    atLeader.put("desk", "ann");
    atLeader.watch(this::report);

    var out = managers.leader.transactAsync("out", tx -> tx.remove(atLeader, "desk"));
    var in = managers.leader.transactAsync("in", tx -> tx.put(atLeader, "desk", "bob"));
    time.advance(MOMENT);

    assertThat(out.toCompletableFuture().join()).isLessThan(in.toCompletableFuture().join());
    assertThat(reported).containsExactly("desk=ann", "desk=removed", "desk=bob");
  }

  @Test
  void removalsThatASnapshotHasSkippedAreReported() {
    atLeader.put("desk", "ann");
    atLeader.put("door", "ann");
    atFollower.watch(this::report);
    time.advance(MOMENT);
    reported.clear();

    atLeader.remove("desk");
    atLeader.remove("door");
    atLeader.put("desk", "bob");
    managers.installSnapshot();
    time.advance(MOMENT);

    assertThat(reported).containsExactly("desk=removed", "desk=bob", "door=removed");
  }

  @Test
  void anInternalWatchStartsOverIfASnapshotArrivesAfterItsView() {
    long seen = managers.follower.knownView().revision();
    atLeader.put("desk", "ann");
    managers.installSnapshot();
    time.advance(MOMENT);
    ChangeFeed.Listener listener =
        new ChangeFeed.Listener() {
          @Override
          public void changed(Commit commit, List<Change> changes) {
            reported.add("changed");
          }

          @Override
          public void lost(long revision) {
            reported.add("lost " + revision);
          }
        };
    assertThatThrownBy(() -> managers.follower.watch(seen, change -> true, listener))
        .isInstanceOf(ConflictException.class);

    SwarmInternals.follow(managers.follower, seen, change -> true, listener);
    time.advance(MOMENT);

    assertThat(reported).containsExactly("lost " + seen);
  }

  static Stream<Throwable> failures() {
    return Stream.of(
        new IllegalStateException("planted"),
        new IOException("planted"),
        new StackOverflowError("planted"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void aListenerThatAlwaysThrowsStillGetsEveryChange(Throwable failure) {
    AtomicInteger events = new AtomicInteger();
    AtomicInteger commits = new AtomicInteger();
    atLeader.put("a", "1");
    atLeader.watch((name, value) -> {
      report(name, value);
      raise(failure);
    });
    managers.leader.watch(event -> {
      events.incrementAndGet();
      raise(failure);
    });
    managers.leader.watch(
        managers.leader.view().revision(),
        change -> true,
        new ChangeFeed.Listener() {
          @Override
          public void changed(Commit commit, List<Change> changes) {
            commits.incrementAndGet();
            raise(failure);
          }

          @Override
          public void lost(long revision) {
            reported.add("lost");
          }
        });

    managers.leader.transact(
        "both", tx -> List.of("b", "c").forEach(name -> tx.put(atLeader, name, "2")));
    atLeader.remove("a");
    time.advance(MOMENT);

    assertThat(reported).containsExactly("a=1", "b=2", "c=2", "a=removed");
    assertThat(events).hasValue(3);
    assertThat(commits).hasValue(2);
  }

  @Test
  void aFailedAssertionOfAListenerFailsATestOnVirtualTime() {
    atLeader.put("a", "1");
    atLeader.watch((name, value) -> assertThat(name).isEqualTo("b"));

    assertThatThrownBy(() -> time.advance(MOMENT)).isInstanceOf(AssertionError.class);
  }

  @SuppressWarnings("unchecked") // throws a checked exception as Kotlin code does
  private static <T extends Throwable> void raise(Throwable failure) throws T {
    throw (T) failure;
  }
}
