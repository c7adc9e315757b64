package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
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

  private final class Manager extends ManagerHealth {
    private final String id;
    private Cause fault;
    private boolean busy;
    private double cpuWeight = 1;

    Manager(String id) {
      super(null, null);
      this.id = id;
      start(time.newLoop(id));
    }

    @Override
    String id() {
      return id;
    }

    @Override
    Duration failover() {
      return FAILOVER;
    }

    @Override
    Optional<Trouble> fault() {
      return Optional.ofNullable(fault).map(cause -> new Trouble(cause, "a fault"));
    }

    @Override
    double cpuWeight() {
      return cpuWeight;
    }

    Optional<Cause> foundCause() {
      return cause().map(Trouble::cause);
    }

    @Override
    boolean isLoopBusy() {
      return busy;
    }

    @Override
    boolean isLeading() {
      return leader().equals(id);
    }

    @Override
    String leader() {
      return leaders.get(leaders.size() - 1);
    }

    @Override
    boolean hasSession() {
      return !firewalled.contains(leader()) && !stopped.contains(leader()) && !stopped.contains(id);
    }

    @Override
    Optional<Trouble> blockedDirection() {
      return firewalled.contains(id) || stopped.contains(leader())
          ? Optional.of(new Trouble(Cause.NO_ENTRIES, "no entries"))
          : Optional.empty();
    }

    @Override
    List<Voter> voters() {
      return all.stream()
          .filter(other -> other != this)
          .map(other ->
              new Voter(
                  other.id,
                  !stopped.contains(other.id) && !stopped.contains(id),
                  other.hasSession(),
                  other.fault != null))
          .toList();
    }

    @Override
    void transferLeadership(String successor, Runnable onFailure) {
      leaders.add(successor);
    }
  }

  @Test
  void leadershipMovesUntilItReachesAManagerThatCanBeCalled() {
    firewalled.addAll(List.of("a", "b"));
    time.advance(Duration.ofHours(1));

    assertThat(leaders).containsExactly("a", "b", "c");
    assertThat(a.foundCause()).contains(Cause.NO_ENTRIES);
    assertThat(a.givesUpWorkers()).isTrue();
  }

  @Test
  void leadershipComesToRestIfNoManagerCanBeCalled() {
    firewalled.addAll(List.of("a", "b", "c"));
    time.advance(Duration.ofMinutes(4));
    assertThat(leaders).containsExactly("a", "b", "c", "a");
    assertThat(a.isUncallable()).isTrue();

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

    assertThat(b.cause()).isEmpty();
    assertThat(leaders).containsExactly("a");
  }

  @Test
  void briefFaultsMoveNoWorker() {
    for (int round = 0; round < 10; round++) {
      b.fault = Cause.DISK_FULL;
      assertThat(time.runUntil(b::givesUpWorkers, Duration.ofSeconds(2))).isFalse();
      assertThat(b.foundCause()).contains(Cause.DISK_FULL);
      b.fault = null;
      time.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void brokenLeaderSkipsABrokenSuccessor() {
    a.fault = Cause.NO_HEAP;
    b.fault = Cause.NO_HEAP;
    time.advance(Duration.ofHours(1));

    assertThat(leaders).containsExactly("a", "c");
  }

  @Test
  void leaderWithAStalledDiskLeavesTheHandoverToItsLog() {
    a.fault = Cause.DISK_STALLED;
    time.advance(Duration.ofMinutes(1));

    assertThat(leaders).containsExactly("a");
  }

  @Test
  void blockedManagerStepsAsideAndLaterAsksForARestart() {
    a.busy = true;
    time.advance(Duration.ofSeconds(9));
    assertThat(a.cause()).isEmpty();

    time.advance(FAILOVER);
    assertThat(leaders).containsExactly("a", "b");
    assertThat(a.foundCause()).contains(Cause.BLOCKED);

    time.advance(Duration.ofMinutes(5));
    assertThat(a.foundCause()).contains(Cause.BLOCKED_FOR_GOOD);
  }

  @Test
  void managerThatIsShortOfCpuTimeIsNotBroken() {
    a.busy = true;
    a.cpuWeight = 0.02;
    time.advance(Duration.ofMinutes(8));

    assertThat(a.foundCause()).isEmpty();
    assertThat(leaders).containsExactly("a");
  }

  @Test
  void leaderBehindAFirewallGivesUpItsWorkersWithinTwiceTheFailoverTime() {
    firewalled.add("a");

    assertThat(time.runUntil(a::givesUpWorkers, FAILOVER.multipliedBy(2))).isTrue();
  }
}
