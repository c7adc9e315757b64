package io.swarm4j.internal.nodes;

import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UsageReport;
import io.swarm4j.store.View;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries the leader for the resource usage of scopes, services and tasks. If {@code host} is
 * confined to a tenant's scope, the results cover only that scope.
 */
public record UsageApi(Host host) {

  /**
   * How long a usage query waits for the leader's answer. This timeout expires only if the leader
   * has stopped responding, because the leader itself waits a shorter time for the nodes.
   */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /**
   * A placeholder node id for usage queries. A query is sent over a stream, and opening a stream
   * requires a target node. The leader answers the query itself instead of routing it to that node.
   */
  private static final NodeId NO_NODE = new NodeId(0, 0);

  /** Returns the resource usage of a scope, or of all scopes if {@code scope} is null. */
  public CompletionStage<UsageReport> ofScope(@Nullable String scope) {
    return ask(_ -> new UsageRequest.Sum(scope, null, null, false));
  }

  public CompletionStage<UsageReport> ofService(String service) {
    return ask(view ->
        new UsageRequest.Sum(
            host.scope(), Lookup.TO_READ.service(view, service).id(), null, false));
  }

  public CompletionStage<UsageReport> ofTask(String task) {
    return ask(view ->
        new UsageRequest.Sum(host.scope(), null, Lookup.TO_READ.task(view, task).id(), false));
  }

  /**
   * Samples the usage of all tasks and stores the totals. The stage completes on the leader's event
   * loop.
   */
  public CompletionStage<UsageReport> checkpoint() {
    return send(new UsageRequest.Sum(null, null, null, true));
  }

  private CompletionStage<UsageReport> ask(Function<View, UsageRequest.Sum> query) {
    return host.forUsers(host.state().caughtUp().thenCompose(_ -> send(query.apply(host.known()))));
  }

  private CompletionStage<UsageReport> send(UsageRequest.Sum query) {
    CompletableFuture<UsageReport> answer = new CompletableFuture<>();
    NodeStreams.Stream stream =
        host.nodes()
            .streams()
            .open(
                NO_NODE,
                new TaskRequest.Meter(query),
                0,
                part -> {
                  if (part instanceof FromTask.Summed summed) {
                    answer.complete(summed.report());
                  } else if (part instanceof FromTask.End end
                      && end.outcome() instanceof Outcome.Failed failed) {
                    answer.completeExceptionally(unavailable(failed.text()));
                  }
                });
    Timer limit =
        host.taskAccess()
            .after(
                LIMIT,
                () -> {
                  stream.send(new ToTask.Cancel());
                  answer.completeExceptionally(
                      unavailable("the leader does not answer; try again"));
                });
    return answer.whenComplete((_, _) -> limit.cancel());
  }

  private static UnavailableException unavailable(String why) {
    return new UnavailableException("usage is currently unavailable: " + why);
  }
}
