package io.swarm4j.sim;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.write.internal.LeaderLink;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/**
 * Carries a follower's forwarded writes and read-index requests to the leader over the simulated
 * network.
 *
 * <p>The link keeps no state of its own, and runs its timers on the follower's loop. It resends a
 * write every second until it gets a response or times out, so the leader may receive a write more
 * than once. Read-index requests are only delayed, never lost or duplicated.
 */
record SimulatedLeaderLink(SimulatedCluster cluster, SimulatedMachine machine, Loop loop)
    implements LeaderLink {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  @Override
  public CompletableFuture<LeaderLink.Outcome> send(Write write, Duration limit) {
    CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
    attempt(write, limit, answer);
    return answer;
  }

  /**
   * Simulates a Raft read index request from the manager {@code reader} to the leader. The returned
   * future completes once {@code reader} has applied everything that is committed now. This takes
   * at least one round trip to the leader.
   *
   * <p>The future fails if no leader is reachable, or if {@code reader} does not catch up within
   * about a second.
   */
  CompletableFuture<Void> readIndex(Manager reader) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    SimulatedMachine leader = cluster.leaderFor(machine);
    if (leader == null || cluster.leader() == null) {
      done.completeExceptionally(noAnswer());
      return done;
    }
    long index = Collections.max(cluster.revisions().values());
    SimulatedNetwork network = cluster.network();
    Duration roundTrip =
        network
            .reliableLatency(machine.name, leader.name)
            .plus(network.reliableLatency(leader.name, machine.name));
    loop.schedule(roundTrip, () -> await(reader, index, POLL_INTERVAL, done));
    return done;
  }

  private void await(Manager reader, long index, Duration pause, CompletableFuture<Void> done) {
    if (reader.store().view().revision() >= index) {
      done.complete(null);
    } else if (pause.compareTo(RETRY) > 0) {
      done.completeExceptionally(noAnswer());
    } else {
      loop.schedule(pause, () -> await(reader, index, pause.multipliedBy(2), done));
    }
  }

  private UnavailableException noAnswer() {
    return new UnavailableException("no leader answers " + machine.name);
  }

  private void attempt(Write write, Duration left, CompletableFuture<LeaderLink.Outcome> answer) {
    if (answer.isDone() || left.isNegative()) {
      answer.completeExceptionally(noAnswer());
      return;
    }
    SimulatedMachine leader = cluster.leaderFor(machine);
    if (leader != null) {
      cluster.note(machine.name + " forwards a write to " + leader.name);
      cluster
          .network()
          .channel(machine.name, leader.name)
          .send(() -> arrive(leader, write, answer));
    }
    loop.schedule(RETRY, () -> attempt(write, left.minus(RETRY), answer));
  }

  private void arrive(
      SimulatedMachine leader, Write write, CompletableFuture<LeaderLink.Outcome> answer) {
    if (leader.assembly != null) {
      SimulatedNetwork.Channel back = cluster.network().channel(leader.name, machine.name);
      leader
          .assembly
          .accept(write)
          .thenAccept(outcome -> back.send(() -> answer.complete(outcome)));
    }
  }
}
