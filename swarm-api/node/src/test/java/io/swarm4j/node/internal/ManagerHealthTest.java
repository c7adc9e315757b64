package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the health checks of three managers on virtual time. Manager a leads at first. */
class ManagerHealthTest {
  private static final Duration FAILOVER = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private final List<String> leaders = new ArrayList<>(List.of("a"));
  private final Set<String> firewalled = new HashSet<>();
  private final Set<String> stopped = new HashSet<>();
  private final Manager a = new Manager("a");
  private final Manager b = new Manager("b");
  private final List<Manager> all = List.of(a, b, new Manager("c"));

  private final class Manager implements ManagerHealth.Subject {
    private final String id;
    private final ManagerHealth health;
    private String fault;
    private boolean busy;
    private boolean stalled;

    Manager(String id) {
      this.id = id;
      this.health = new ManagerHealth(this, time.newLoop(id));
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public Duration failover() {
      return FAILOVER;
    }

    @Override
    public Optional<String> fault() {
      return Optional.ofNullable(fault);
    }

    @Override
    public boolean isLoopBusy() {
      return busy;
    }

    @Override
    public boolean isLeading() {
      return leader().equals(id);
    }

    @Override
    public String leader() {
      return leaders.get(leaders.size() - 1);
    }

    @Override
    public boolean hasSession() {
      return !firewalled.contains(leader()) && !stopped.contains(leader()) && !stopped.contains(id);
    }

    @Override
    public boolean hasStalledDisk() {
      return stalled;
    }

    @Override
    public Optional<String> blockedDirection() {
      return firewalled.contains(id) || stopped.contains(leader())
          ? Optional.of("no entries")
          : Optional.empty();
    }

    @Override
    public List<ManagerHealth.Voter> voters() {
      return all.stream()
          .filter(other -> other != this)
          .map(
              other ->
                  new ManagerHealth.Voter(
                      other.id,
                      !stopped.contains(other.id) && !stopped.contains(id),
                      other.hasSession(),
                      other.fault != null))
          .toList();
    }

    @Override
    public void transferLeadership(String successor, Runnable onFailure) {
      leaders.add(successor);
    }
  }

  @Test
  void leadershipMovesUntilItReachesAManagerThatCanBeCalled() {
    firewalled.addAll(List.of("a", "b"));
    time.advance(Duration.ofHours(1));

    assertThat(leaders).containsExactly("a", "b", "c");
    assertThat(a.health.cause()).contains("no entries");
    assertThat(a.health.givesUpWorkers()).isTrue();
    assertThat(a.health.failure()).isEmpty();
  }

  @Test
  void leadershipComesToRestIfNoManagerCanBeCalled() {
    firewalled.addAll(List.of("a", "b", "c"));
    time.advance(Duration.ofMinutes(4));
    assertThat(leaders).containsExactly("a", "b", "c", "a");
    assertThat(a.health.isUncallable()).isTrue();

    time.advance(Duration.ofHours(1));
    assertThat(leaders).as("after pauses of 5, 10 and 20 minutes").hasSize(1 + 4 * 3);
  }

  @Test
  void managerThatIsElectedAgainAfterAWorkingLeaderHandsOverAgain() {
    firewalled.add("a");
    time.advance(Duration.ofMinutes(1));
    leaders.add("a");
    time.advance(FAILOVER.multipliedBy(2));

    assertThat(leaders).containsExactly("a", "b", "a", "b");
  }

  @Test
  void missingMajorityMakesNoManagerBroken() {
    stopped.addAll(List.of("a", "c"));
    time.advance(Duration.ofHours(1));

    assertThat(b.health.cause()).isEmpty();
    assertThat(b.health.failure()).isEmpty();
    assertThat(leaders).containsExactly("a");
  }

  @Test
  void briefFaultsMoveNoWorker() {
    for (int round = 0; round < 10; round++) {
      b.fault = "full";
      assertThat(time.runUntil(b.health::givesUpWorkers, Duration.ofSeconds(2))).isFalse();
      assertThat(b.health.cause()).contains("full");
      b.fault = null;
      time.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void brokenLeaderSkipsABrokenSuccessor() {
    a.fault = "heap";
    b.fault = "heap";
    time.advance(Duration.ofHours(1));

    assertThat(leaders).containsExactly("a", "c");
  }

  @Test
  void leaderWithAStalledDiskLeavesTheHandoverToItsLog() {
    a.fault = "stalled";
    a.stalled = true;
    time.advance(Duration.ofMinutes(1));

    assertThat(leaders).containsExactly("a");
  }

  @Test
  void blockedManagerStepsAsideAndLaterAsksForARestart() {
    a.busy = true;
    time.advance(Duration.ofSeconds(9));
    assertThat(a.health.cause()).isEmpty();

    time.advance(FAILOVER);
    assertThat(leaders).containsExactly("a", "b");
    assertThat(a.health.failure()).isEmpty();

    time.advance(Duration.ofMinutes(5));
    assertThat(a.health.failure()).isPresent();
  }
}
