package io.swarm4j.node.internal;

import io.swarm4j.internal.Host;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Question;
import io.swarm4j.time.internal.CpuShare;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends the probes of a {@link ProgressWatch} through a running manager. */
final class ProgressProbe implements ProgressWatch.Subject {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);

  private final ManagerPart part;
  private final MemberNode node;
  private final ManagerProbe facts;

  ProgressProbe(ManagerPart part, MemberNode node, ManagerProbe facts) {
    this.part = part;
    this.node = node;
    this.facts = facts;
  }

  @Override
  public Duration failover() {
    return facts.failover();
  }

  @Override
  public boolean hasLeader() {
    return !node.awaitsFormation()
        && part.leader() != null
        && part.group().voters().contains(part.id().toString());
  }

  @Override
  public boolean shouldProgress() {
    return hasLeader()
        && node.hasSession()
        && part.health().cause().isEmpty()
        && !part.group().health().catchingUp()
        && !facts.hasBacklog();
  }

  @Override
  public double cpuWeight() {
    return CpuShare.weight();
  }

  @Override
  public CompletionStage<?> probe(ProgressWatch.Route route) {
    return switch (route) {
      case CALLS -> part.caughtUp().thenCompose(current -> callLeader());
      case WATCHES ->
          onAllHosts(host -> CompletableFuture.runAsync(() -> {}, host.watches().loop()));
      case CALLBACKS -> onAllHosts(host -> host.taskAccess().callbacksProgress());
    };
  }

  /**
   * Calls the leader over the connection of forwarded writes, with a question that any version
   * answers.
   */
  private CompletionStage<Void> callLeader() {
    return part.manager().isLeading()
        ? CompletableFuture.completedFuture(null)
        : node.calls()
            .call(NodeProtocol.RESOLVE, new Question("localhost", List.of()), CALL_LIMIT)
            .thenAccept(answer -> {});
  }

  private CompletionStage<?> onAllHosts(Function<Host, CompletableFuture<?>> probe) {
    return CompletableFuture.allOf(
        node.hosts().stream().map(probe).toArray(CompletableFuture[]::new));
  }
}
