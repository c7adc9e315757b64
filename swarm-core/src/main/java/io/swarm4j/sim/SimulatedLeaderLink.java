package io.swarm4j.sim;

import io.swarm4j.assembly.internal.LeaderLink;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Carries a follower's forwarded writes over the simulated network, which may lose or repeat them.
 */
record SimulatedLeaderLink(SimulatedCluster cluster, SimulatedMachine machine, Loop loop)
    implements LeaderLink {
  private static final Duration RETRY = Duration.ofSeconds(1);

  @Override
  public CompletableFuture<LeaderLink.Outcome> send(Write write, Duration limit) {
    CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
    attempt(write, limit, answer);
    return answer;
  }

  private void attempt(Write write, Duration left, CompletableFuture<LeaderLink.Outcome> answer) {
    if (answer.isDone() || left.isNegative()) {
      answer.completeExceptionally(new UnavailableException("no leader answers " + machine.name));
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
