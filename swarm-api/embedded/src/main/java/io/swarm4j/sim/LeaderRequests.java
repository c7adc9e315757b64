package io.swarm4j.sim;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Submits requests to the current leader of a simulated swarm. If there is no leader, a request
 * waits up to 30 seconds for an election.
 */
final class LeaderRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final SimulatedCluster cluster;
  private final Loop loop;
  private boolean forwarding;
  private int turn;

  LeaderRequests(SimulatedCluster cluster, Loop loop) {
    this.cluster = cluster;
    this.loop = loop;
  }

  /**
   * Sends subsequent user requests to the running managers in turn, so that followers have to
   * forward writes to the leader.
   */
  void useAllManagers() {
    forwarding = true;
  }

  /**
   * Submits a simulated user's request to the leader. After {@link #useAllManagers} has been
   * called, requests go to the running managers in round-robin order instead.
   */
  <T> CompletionStage<T> ofUser(Function<Transaction, T> request) {
    List<Forwarder> managers =
        !forwarding
            ? List.of()
            : cluster.machines().stream()
                .flatMap(name -> Stream.ofNullable(cluster.machine(name).forwarder))
                .toList();
    return managers.isEmpty()
        ? submit(request)
        : managers
            .get(turn++ % managers.size())
            .submit(RequestContext.capture(cluster.time()), request);
  }

  /**
   * Fails {@code result} if the manager {@code asked} stops before it responds. A simulated manager
   * that has lost power never responds, whereas a real caller would see its connection break.
   */
  private void failIfLost(Manager asked, CompletableFuture<?> result) {
    Timer look =
        loop.schedule(
            PAUSE,
            () -> {
              if (cluster.machines().stream()
                  .anyMatch(name -> asked.equals(cluster.machine(name).manager))) {
                failIfLost(asked, result);
              } else {
                result.completeExceptionally(
                    new UnavailableException(
                        "the leader was lost before it answered; check whether the change took"
                            + " effect before you repeat it"));
              }
            });
    var _ = result.whenComplete((_, _) -> look.cancel());
  }

  <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    submit(request, result, cluster.time().elapsed().plus(TIMEOUT));
    return result;
  }

  private <T> void submit(
      Function<Transaction, T> request, CompletableFuture<T> result, Duration deadline) {
    Manager leader = cluster.leader();
    if (leader != null) {
      leader
          .control()
          .submit(request)
          .whenComplete((value, failure) -> {
            if (failure == null) {
              result.complete(value);
            } else {
              result.completeExceptionally(failure);
            }
          });
      failIfLost(leader, result);
    } else if (cluster.time().elapsed().compareTo(deadline) >= 0) {
      result.completeExceptionally(
          new UnavailableException("the simulated swarm does not have a leader"));
    } else {
      loop.schedule(PAUSE, () -> submit(request, result, deadline));
    }
  }
}
