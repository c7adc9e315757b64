package io.swarm4j.sim;

import io.swarm4j.assembly.internal.LeaderLink;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/**
 * Carries a follower's forwarded writes and reads over the simulated network, which may lose or
 * repeat them.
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
   * Asks the leader how far the log is committed, and completes once {@code reader} is that far;
   * fails if that takes too long.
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
