package io.swarm4j.internal.network;

import io.swarm4j.agent.internal.PublishedPorts;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the leader's question whether a node has opened the published ports of a service.
 *
 * @param views supplies the state that the data plane follows
 * @param planes supplies the data plane that this process runs, or null if it runs none
 */
public record PortCheck(
    NodeId node, Loop loop, Supplier<View> views, Supplier<@Nullable NetworkAccess> planes)
    implements PublishedPorts {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
  private static final Duration LAST_PAUSE = Duration.ofSeconds(2);

  @Override
  public CompletionStage<Outcome> check(TaskRequest.CheckPorts request) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    answerOnceKnown(request, FIRST_PAUSE, answer);
    return answer;
  }

  /**
   * Waits for the task's start to reach this node's state, because that opens a port in host mode.
   */
  private void answerOnceKnown(
      TaskRequest.CheckPorts request, Duration pause, CompletableFuture<Outcome> answer) {
    NetworkAccess plane = planes.get();
    View view = views.get();
    Service service = view.service(request.service());
    Task task = view.task(request.task());
    boolean known = !request.started() || (task != null && task.status().container() != null);
    if (plane != null && service != null && known) {
      Callbacks.whenComplete(
          plane.inForce(view.revision()), (_, _) -> answer.complete(judge(plane, view, service)));
    } else if (plane == null || pause.compareTo(LAST_PAUSE) > 0) {
      answer.complete(UNKNOWN);
    } else {
      loop.schedule(pause, () -> answerOnceKnown(request, pause.multipliedBy(2), answer));
    }
  }

  private Outcome judge(NetworkAccess plane, View view, Service service) {
    Node self = view.node(node);
    return plane.portProblems().stream()
        .filter(
            port -> port.service().equals(service.name()) && port.scope().equals(service.scope()))
        .filter(
            port -> port.node().isEmpty() || self == null || port.node().equals(self.hostname()))
        .<Outcome>map(port ->
            new Outcome.Failed(
                Cause.REFUSED,
                "the published port "
                    + port.address().getPort()
                    + " cannot be opened: "
                    + port.cause()))
        .findFirst()
        .orElseGet(Outcome.Done::new);
  }
}
