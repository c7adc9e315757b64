package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new task in {@code STARTING} while no node has opened the published ports of its service.
 * Clients such as the docker CLI judge a deployment by the states of its tasks alone.
 *
 * <p>When a node first reports such a task as running, the leader asks that node about the ports.
 * If a port is closed there, it asks the other nodes, and repeats that every second. A task waits
 * only for a port that is known to be closed. A task that waits to replace a running task is kept
 * in {@code PREPARING} in the same way, so that the running task is not stopped in vain. The
 * withheld reports exist only in the leader's memory, because a node reports all its tasks again in
 * a new session.
 *
 * <p>This class is confined to the manager's loop.
 */
final class PortHolds {
  private static final int LEVEL = 13;
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Store store;
  private final Loop loop;
  private final EndpointGate gate;
  private final Sessions sessions;
  private final NodeStreams streams;
  private final Function<Consumer<Transaction>, CompletionStage<?>> writes;
  private final Map<TaskId, Hold> holds = new HashMap<>();

  /**
   * Whether any node has opened a service's ports. The tasks of a service share a recent answer.
   */
  private final Map<ServiceId, CompletableFuture<Boolean>> surveys = new HashMap<>();

  private static final class Hold {
    final Session session;
    final Service service;
    TaskReport report;
    String closedPort = "";
    boolean released;

    Hold(Session session, Service service, TaskReport report) {
      this.session = session;
      this.service = service;
      this.report = report;
    }

    boolean hasStarted() {
      return report.status().state() == TaskState.RUNNING;
    }

    /** Returns the report that is stored in place of the node's. */
    TaskReport shown() {
      if (released) {
        return report;
      }
      TaskState state = hasStarted() ? TaskState.STARTING : TaskState.PREPARING;
      Reason reason =
          closedPort.isEmpty()
              ? Reason.InProgress.of(state)
              : new Reason.Allocation("published port", closedPort);
      TaskStatus status =
          report.status().withState(state).withMessage(hasStarted() ? "starting" : "preparing");
      return new TaskReport(report.task(), status.because(reason, closedPort), report.data());
    }
  }

  PortHolds(
      Store store,
      Loop loop,
      EndpointGate gate,
      Sessions sessions,
      NodeStreams streams,
      Function<Consumer<Transaction>, CompletionStage<?>> writes) {
    this.store = store;
    this.loop = loop;
    this.gate = gate;
    this.sessions = sessions;
    this.streams = streams;
    this.writes = writes;
  }

  /** Returns the reports to store for those that a node has sent. */
  List<TaskReport> filter(Session session, List<TaskReport> reports) {
    return reports.stream().map(report -> filter(session, report)).toList();
  }

  private TaskReport filter(Session session, TaskReport report) {
    Hold hold = holds.remove(report.task());
    if (hold == null
        || hold.session != session
        || hold.report.status().state() != report.status().state()) {
      Service service = serviceToCheck(session.node, report);
      if (service == null) {
        return report;
      }
      Hold fresh = new Hold(session, service, report);
      loop.execute(() -> check(fresh));
      hold = fresh;
    }
    hold.report = report;
    holds.put(report.task(), hold);
    return hold.shown();
  }

  /** Returns the service of a reported task if the report must wait for the service's ports. */
  private @Nullable Service serviceToCheck(NodeId node, TaskReport report) {
    TaskState state = report.status().state();
    if (!gate.claimsPorts() || (state != TaskState.RUNNING && state != TaskState.READY)) {
      return null;
    }
    View view = store.view();
    Task task = view.task(report.task());
    if (task == null
        || !node.equals(task.nodeId())
        || !task.state().isBefore(state)
        || (state == TaskState.READY
            && (task.takeover() == null || task.desiredState() != state))) {
      return null;
    }
    Service service = view.service(task.serviceId());
    return service == null || service.endpoint().ports().isEmpty() ? null : service;
  }

  private void check(Hold hold) {
    TaskId task = hold.report.task();
    if (!sessions.isOpen(hold.session) || store.view().task(task) == null) {
      holds.remove(task, hold);
    }
    if (holds.get(task) != hold) {
      return;
    }
    Callbacks.thenAccept(
        ask(hold.session.node, hold, hold.hasStarted()),
        own -> {
          if (own instanceof Outcome.Failed failed && failed.cause() == Cause.REFUSED) {
            Callbacks.thenAccept(
                isOpenElsewhere(hold), open -> write(hold, open ? "" : failed.text()));
          } else {
            write(hold, "");
          }
        });
  }

  private CompletableFuture<Outcome> ask(NodeId node, Hold hold, boolean startedThere) {
    Node asked = store.view().node(node);
    if (asked != null && asked.description().featureLevel() < LEVEL) {
      // The node cannot be asked, so it may have opened the ports.
      return CompletableFuture.completedFuture(new Outcome.Done());
    }
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    streams.open(
        node,
        new TaskRequest.CheckPorts(hold.report.task(), hold.service.id(), startedThere),
        0,
        part -> {
          if (part instanceof FromTask.End end) {
            loop.execute(() -> answer.complete(end.outcome()));
          }
        });
    return answer;
  }

  /** Asks the other nodes, unless the service has a port that only the task's node can open. */
  private CompletableFuture<Boolean> isOpenElsewhere(Hold hold) {
    if (hold.service.endpoint().ports().stream()
        .anyMatch(port -> port.publishMode() == PortSpec.PublishMode.HOST)) {
      return CompletableFuture.completedFuture(false);
    }
    return surveys.computeIfAbsent(
        hold.service.id(),
        service -> {
          CompletableFuture<Boolean> open = new CompletableFuture<>();
          CompletableFuture<?>[] answers =
              store.view().nodes().stream()
                  .filter(node -> sessions.of(node.id()) != null)
                  .map(node ->
                      ask(node.id(), hold, false)
                          .thenApply(
                              answer -> answer instanceof Outcome.Done && open.complete(true)))
                  .toArray(CompletableFuture[]::new);
          Callbacks.thenRun(CompletableFuture.allOf(answers), () -> open.complete(false));
          Callbacks.thenRun(
              open, () -> loop.schedule(RETRY.dividedBy(2), () -> surveys.remove(service)));
          return open;
        });
  }

  /** Stores the closed port in the task's status, or the withheld report if there is none. */
  private void write(Hold hold, String closedPort) {
    TaskId task = hold.report.task();
    if (holds.get(task) != hold || !sessions.isOpen(hold.session)) {
      holds.remove(task, hold);
      return;
    }
    hold.closedPort = closedPort;
    hold.released |= closedPort.isEmpty();
    List<TaskReport> shown = List.of(hold.shown());
    Callbacks.whenComplete(
        writes.apply(tx -> StatusMerge.apply(tx, hold.session.node, shown)),
        (_, failure) -> {
          if (hold.released && failure == null) {
            holds.remove(task, hold);
          } else {
            loop.schedule(RETRY, () -> check(hold));
          }
        });
  }
}
