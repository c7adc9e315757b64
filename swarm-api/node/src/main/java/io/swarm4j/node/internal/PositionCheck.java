package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.internal.nodes.StateComparison;
import io.swarm4j.model.Node;
import io.swarm4j.model.Notice;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.raft.internal.RaftMember;
import io.swarm4j.store.internal.LogPosition;
import io.swarm4j.store.internal.LogProgress;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Exchanges {@link LogPosition}s with the other managers, so that a manager whose state is behind
 * its log finds that out. Such a manager passes on each leadership that it wins.
 *
 * <p>An exchange follows each rejected log entry. Other exchanges take place at growing intervals
 * after the start, and when the doctor runs.
 */
final class PositionCheck {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int MAX_CHECKS_BETWEEN_EXCHANGES = 300;

  private final ManagerPart part;
  private final String name;
  private final ManagerClient client;
  private final Loop loop;
  private long checks; // Accessed only on the loop.
  private long nextExchange = 2; // Accessed only on the loop.

  PositionCheck(ManagerPart part, String name, ManagerClient client, Loop loop) {
    this.part = part;
    this.name = name;
    this.client = client;
    this.loop = loop;
  }

  /** Starts the checks, which end when the loop is closed. */
  void start() {
    loop.schedule(PERIOD, this::check);
  }

  private void check() {
    start();
    checks++;
    if (progress().takeRejection() || checks >= nextExchange) {
      nextExchange = checks + Math.min(checks, MAX_CHECKS_BETWEEN_EXCHANGES);
      peers().forEach(this::exchange);
    }
    if (progress().isBehind() && part.id().equals(part.group().leader())) {
      List<RaftMember> others =
          part.group().members().stream()
              .filter(each -> each.reachable() && !each.leader())
              .toList();
      if (!others.isEmpty()) {
        // The next check repeats a failed transfer, with the next voter.
        part.group().transferLeadership(others.get((int) (checks % others.size())).id());
      }
    }
  }

  private LogProgress progress() {
    return part.group().health().progress();
  }

  private List<Node> peers() {
    return part.managerNodes().stream()
        .filter(node -> !node.id().equals(part.id()) && !status(node).address().isEmpty())
        .toList();
  }

  private static Node.ManagerStatus status(Node manager) {
    return Objects.requireNonNull(manager.manager());
  }

  /** Returns whether the other manager is behind its log. */
  private CompletionStage<Boolean> exchange(Node peer) {
    LogProgress progress = progress();
    LogPosition own = progress.position();
    HostPort address = HostPort.parse(status(peer).address());
    return client
        .call(peer.id(), address, NodeProtocol.POSITION, own, StateComparison.TIMEOUT)
        .thenApply(theirs -> {
          progress.exchange(theirs);
          return theirs.isBehind(own);
        });
  }

  /** Compares the positions now. The stage never fails. */
  CompletionStage<Diagnosis> diagnose() {
    Queue<Difference> found = new ConcurrentLinkedQueue<>();
    Queue<Notice> notices = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] exchanges =
        peers().stream()
            .map(peer -> diagnose(peer, found, notices).toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(exchanges)
        .handle((_, _) -> {
          if (progress().isBehind()) {
            found.add(behind(name));
          }
          long revision = part.view().revision();
          return new Diagnosis(
              name, revision, revision, List.copyOf(found), "", List.copyOf(notices));
        });
  }

  private CompletionStage<Boolean> diagnose(
      Node peer, Queue<Difference> found, Queue<Notice> notices) {
    CompletionStage<Boolean> behind =
        status(peer).reachable()
            ? exchange(peer)
            : CompletableFuture.failedFuture(
                new UnavailableException("the manager is unreachable"));
    return behind.whenComplete((isBehind, failure) -> {
      if (failure != null) {
        notices.add(
            new Notice(
                Notice.Kind.STATE_NOT_COMPARED,
                "state of manager " + name,
                "not compared with manager " + peer.hostname() + ", which does not answer",
                "run the doctor again when that manager is reachable"));
      } else if (isBehind) {
        found.add(behind(peer.hostname()));
      }
    });
  }

  private static Difference behind(String manager) {
    return new Difference(
        "state of manager " + manager,
        "",
        "it lacks confirmed writes that the manager's log has applied",
        "move the data directory of that manager away, and let it join again; see docs/recovery.md#the-states-of-managers-differ");
  }
}
