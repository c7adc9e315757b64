package io.swarm4j.stream.internal;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.internal.protocol.FromTask.End;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.event.AuditEvent;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.stream.AccessPolicy.Access;
import io.swarm4j.stream.AccessPolicy.Action;
import io.swarm4j.stream.internal.RemoteInteraction.Input;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands in tasks, attaches to tasks, and stops or signals tasks on any node. Exec and
 * attach requests, and transfers of files, are checked against the {@link AccessPolicy} and
 * recorded in the audit trail.
 *
 * <p>This class is thread-safe, and none of its methods block.
 */
public final class TaskConsole {
  /** The feature level from which a node reports exactly how much input a command has read. */
  private static final int EXACT_CREDIT_LEVEL = 13;

  private final NodeStreams streams;
  private final Supplier<Instant> clock;
  private final Executor threads;
  private final AccessPolicy policy;
  private final AuditTrail audit;
  private final AtomicLong lastSession = new AtomicLong();

  /**
   * Creates a console that reaches tasks through a manager.
   *
   * @param threads the executor on which the caller's streams are read and written, whose threads
   *     may block
   */
  public TaskConsole(
      NodeStreams streams,
      Supplier<Instant> clock,
      Executor threads,
      AccessPolicy policy,
      AuditTrail audit) {
    this.streams = streams;
    this.clock = clock;
    this.threads = threads;
    this.policy = policy;
    this.audit = audit;
  }

  /**
   * Runs a command inside a task, as {@code docker exec} does.
   *
   * @param state the state from which the task's name and spec are read
   * @return the session. Its exit stage fails with {@link UnavailableException} if the node is
   *     unreachable, and with {@link ConflictException} if the runtime rejects the command
   * @throws PermissionDeniedException if the access policy denies the request
   * @throws ConflictException if the task has not been assigned to a node
   */
  public Interaction exec(State state, Task task, ExecSpec spec, ExecStreams local) {
    String name = state.nameOf(task);
    authorise(
        new Access(spec.actor(), Action.EXEC, task, name, state.specOf(task), spec.command()));
    NodeId node = nodeOf(task, name);
    long session = lastSession.incrementAndGet();
    audit.record(
        new AuditEvent.ExecStarted(
            clock.get(),
            spec.actor(),
            task.id(),
            audited(task, name),
            session,
            spec.command(),
            spec.tty()));
    Input input =
        !spec.stdin()
            ? Input.NONE
            : spec.tty() || local.unreadInputAllowed()
                ? Input.OPTIONAL
                : required(state.node(node));
    return begin(
        node,
        new TaskRequest.Exec(task.id(), spec),
        input,
        local,
        new Record(spec.actor(), task, name, session));
  }

  /**
   * Attaches to the standard streams of a task, as {@code docker attach} does. Failures are
   * reported as for {@link #exec}.
   *
   * @param stdin whether the caller's input is forwarded to the task
   */
  public Interaction attach(
      State state, Task task, String actor, boolean stdin, ExecStreams local) {
    String name = state.nameOf(task);
    authorise(new Access(actor, Action.ATTACH, task, name, state.specOf(task), List.of()));
    NodeId node = nodeOf(task, name);
    long session = lastSession.incrementAndGet();
    audit.record(
        new AuditEvent.AttachStarted(
            clock.get(), actor, task.id(), audited(task, name), session, stdin));
    return begin(
        node,
        new TaskRequest.Attach(task.id(), stdin),
        stdin ? Input.OPTIONAL : Input.NONE,
        local,
        new Record(actor, task, name, session));
  }

  /**
   * Checks a transfer against the access policy, and records its start in the audit trail.
   *
   * @param accesses the attempts that the policy must all allow, of which there is at least one
   * @param subject the path or the volume
   * @return records the end of the transfer, given its failure or null
   * @throws PermissionDeniedException if the access policy denies the request
   */
  public Consumer<@Nullable Throwable> admitTransfer(List<Access> accesses, String subject) {
    accesses.forEach(this::authorise);
    Access first = accesses.getFirst();
    long session = lastSession.incrementAndGet();
    audit.record(
        new AuditEvent.TransferStarted(
            clock.get(),
            first.actor(),
            first.task().id(),
            audited(first.task(), first.taskName()),
            session,
            first.action().text(),
            subject));
    Record record = new Record(first.actor(), first.task(), first.taskName(), session);
    return failure -> record.ended(failure == null ? 0 : null, failure);
  }

  /**
   * Returns the name of a task with its scope, because every tenant can have a task {@code db.1}.
   */
  private static String audited(Task task, String name) {
    return task.scope().isEmpty() || name.contains("/") ? name : task.scope() + "/" + name;
  }

  private void authorise(Access access) {
    Optional<String> refusal = policy.refusal(access);
    if (refusal.isPresent()) {
      String action = access.action().text();
      audit.record(
          new AuditEvent.AccessRefused(
              clock.get(),
              access.actor(),
              access.task().id(),
              audited(access.task(), access.taskName()),
              action,
              refusal.get()));
      throw new PermissionDeniedException(
          action
              + (access.action().compareTo(Action.ATTACH) <= 0 ? " into " : " of ")
              + access.taskName()
              + " is not allowed: "
              + refusal.get());
    }
  }

  private static Input required(@Nullable Node node) {
    NodeDescription description = node == null ? null : node.description();
    return description != null && description.featureLevel() < EXACT_CREDIT_LEVEL
        ? Input.ROUGHLY_REQUIRED
        : Input.REQUIRED;
  }

  private static NodeId nodeOf(Task task, String name) {
    if (task.nodeId() == null) {
      throw new ConflictException(
          "task "
              + name
              + " is not running: it is "
              + task.state().text()
              + " and has not been assigned to a node");
    }
    return task.nodeId();
  }

  private Interaction begin(
      NodeId node, TaskRequest request, Input input, ExecStreams local, Record record) {
    RemoteInteraction interaction =
        new RemoteInteraction(
            local, input, request instanceof TaskRequest.Exec, threads, record::ended);
    interaction.begin(receiver -> streams.open(node, request, RemoteInteraction.CREDIT, receiver));
    return interaction;
  }

  /**
   * Asks a task's node to stop the container or process of the task. The swarm treats the exit as a
   * failure of the task.
   *
   * @return a stage that completes when the container or process has stopped, or fails with {@link
   *     NotFoundException} if the node does not have the task
   */
  public CompletionStage<@Nullable Void> stop(Task task, String name, Duration grace) {
    return sendRequest(nodeOf(task, name), new TaskRequest.Stop(task.id(), grace));
  }

  /**
   * Sends a signal to the program of a task.
   *
   * @param signal the name of the signal, such as {@code HUP}
   * @return a stage that completes when the signal has been sent, or fails with {@link
   *     NotFoundException} if the node does not have the task
   */
  public CompletionStage<@Nullable Void> signal(Task task, String name, String signal) {
    return sendRequest(nodeOf(task, name), new TaskRequest.Signal(task.id(), signal));
  }

  private CompletionStage<@Nullable Void> sendRequest(NodeId node, TaskRequest request) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    streams.open(
        node,
        request,
        0,
        part -> {
          if (part instanceof End end && end.outcome() instanceof Outcome.Failed failed) {
            done.completeExceptionally(failed.toException());
          } else if (part instanceof End) {
            done.complete(null);
          }
        });
    return done.minimalCompletionStage();
  }

  /**
   * Remembers the user and task of an exec or attach session, in order to record the end of the
   * session in the audit trail.
   */
  private final class Record {
    private final String actor;
    private final Task task;
    private final String name;
    private final long session;

    Record(String actor, Task task, String name, long session) {
      this.actor = actor;
      this.task = task;
      this.name = name;
      this.session = session;
    }

    void ended(@Nullable Integer code, @Nullable Throwable failure) {
      String why = failure == null ? "" : String.valueOf(failure.getMessage());
      audit.record(
          new AuditEvent.InteractionEnded(
              clock.get(), actor, task.id(), audited(task, name), session, code, why));
    }
  }
}
