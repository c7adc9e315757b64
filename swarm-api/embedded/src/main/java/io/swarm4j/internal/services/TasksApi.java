package io.swarm4j.internal.services;

import io.swarm4j.ExecResult;
import io.swarm4j.Logs;
import io.swarm4j.Tasks;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.internal.InterruptibleCommand;
import io.swarm4j.internal.calls.CollectedOutput;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.nodes.UsageApi;
import io.swarm4j.internal.streams.TaskAccess;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UsageReport;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSource;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Implements {@link Tasks} by reading the committed state and opening streams to running tasks. */
public record TasksApi(Host host) implements Tasks {
  /** How long a timeout waits for the node to confirm that the command has stopped. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  @Override
  public Task get(String task) {
    return Lookup.TO_READ.task(host.view(), task);
  }

  @Override
  public List<Task> list() {
    return host.view().tasks();
  }

  @Override
  public Explanation explain(String task) {
    View view = host.view();
    return explain(Lookup.TO_READ.task(view, task), view);
  }

  @Override
  public Explanation explain(Task task, View state) {
    return host.judgementsOf(state).of(task);
  }

  @Override
  public CompletionStage<@Nullable Void> stop(String task, Duration grace) {
    View view = host.view();
    Task found = Lookup.TO_CHANGE.task(view, task);
    return host.forUsers(host.taskAccess().console().stop(found, view.nameOf(found), grace));
  }

  @Override
  public CompletionStage<@Nullable Void> signal(String task, String name) {
    View view = host.view();
    Task found = Lookup.TO_CHANGE.task(view, task);
    return host.forUsers(host.taskAccess().console().signal(found, view.nameOf(found), name));
  }

  @Override
  public Logs logs(String task, LogQuery query) {
    return host.taskAccess().logs(source(task), query);
  }

  @Override
  public AutoCloseable logs(String task, LogQuery query, LogReceiver receiver) {
    return host.taskAccess().logs(source(task), query, receiver);
  }

  /**
   * Returns the log source for a task. A full task id is looked up in the local state first, so
   * that logs can be read while the swarm has no leader.
   */
  private LogSource source(String task) {
    Task known = Lookup.taskWithId(host.known(), task);
    return new LogSource.OfTask(known == null ? get(task).id() : known.id());
  }

  @Override
  public Interaction exec(String task, ExecSpec given, ExecStreams streams) {
    ExecSpec spec = given.withActor(actor(given.actor()));
    View view = host.view();
    Task found = Lookup.TO_CHANGE.task(view, task);
    ExecSpec admitted =
        host.chain().reviews(found.scope())
            ? host.join(host.chain().command(view, found, spec))
            : spec;
    return host.taskAccess().console().exec(view, found, admitted, streams);
  }

  /** Returns the user of {@code Swarm.as}, or else the one that the caller has named. */
  private static String actor(String named) {
    return Actor.current().isEmpty() ? named : Actor.current();
  }

  @Override
  public ExecResult exec(String task, List<String> command, Duration timeout) {
    try (var collected = new CollectedOutput("call exec with ExecStreams that write to a file")) {
      return collected.result(
          run(task, ExecSpec.of(command).withStdin(false), collected.streams(), timeout));
    }
  }

  @Override
  public int exec(String task, List<String> command, ExecStreams streams, Duration timeout) {
    return run(task, ExecSpec.of(command), streams, timeout);
  }

  private int run(String task, ExecSpec spec, ExecStreams streams, Duration timeout) {
    UpdateCall.refuseBlocking();
    Semaphore line = host.taskAccess().commands();
    awaitTurn(line, timeout);
    try (Interaction run = exec(task, spec, streams)) {
      return await(run, timeout);
    } finally {
      line.release();
    }
  }

  private static void awaitTurn(Semaphore line, Duration timeout) {
    try {
      if (!line.tryAcquire(Durations.bounded(timeout).toMillis(), TimeUnit.MILLISECONDS)) {
        throw new UnavailableException(
            "the command was not started, because its scope has run its limit of "
                + TaskAccess.MAX_COMMANDS
                + " commands at once for "
                + Durations.exact(timeout)
                + "; run fewer commands at once, or use a longer timeout");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted before the command was started", interrupted);
    }
  }

  private int await(Interaction run, Duration timeout) {
    try {
      return host.waiting().join(run.exit(), timeout);
    } catch (UnavailableException failure) {
      if (Thread.currentThread().isInterrupted()
          || run.exit().toCompletableFuture().isCompletedExceptionally()) {
        throw failure;
      }
      throw new UnavailableException(
          "the command did not end within "
              + Durations.exact(timeout)
              + stop(run)
                  .map(why -> ", and may still be running: " + why)
                  .orElse(", and has been stopped"),
          failure);
    }
  }

  /** Stops a command, and returns why it may still be running. */
  private Optional<String> stop(Interaction run) {
    if (!(run instanceof InterruptibleCommand command)) {
      return Optional.of("its node has been asked to stop it, but cannot confirm that");
    }
    command.interrupt();
    try {
      host.waiting().join(run.exit(), STOP_LIMIT);
      return Optional.empty();
    } catch (SwarmException failure) {
      return Optional.of(
          run.exit().toCompletableFuture().isDone()
              ? String.valueOf(failure.getMessage())
              : "its node has not confirmed the stop");
    }
  }

  @Override
  public Interaction attach(String task, String actor, boolean stdin, ExecStreams streams) {
    View view = host.view();
    return host.taskAccess()
        .console()
        .attach(view, Lookup.TO_CHANGE.task(view, task), actor(actor), stdin, streams);
  }

  @Override
  public InputStream archive(String task, String path) {
    return TaskFilesApi.of(host, task).archive(path);
  }

  @Override
  public void extract(String task, String folder, InputStream tar) {
    TaskFilesApi.of(host, task).extract(folder, tar);
  }

  @Override
  public void copyFrom(String task, String path, Path file) {
    TaskFilesApi.of(host, task).copyFrom(path, file);
  }

  @Override
  public void copyTo(String task, Path file, String path) {
    TaskFilesApi.of(host, task).copyTo(file, path);
  }

  @Override
  public UsageReport usage(String task) {
    return host.join(usageAsync(task));
  }

  @Override
  public CompletionStage<UsageReport> usageAsync(String task) {
    return new UsageApi(host).ofTask(task);
  }
}
