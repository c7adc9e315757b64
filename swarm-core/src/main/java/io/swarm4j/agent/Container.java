package io.swarm4j.agent;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What runs one task, in whichever way: a container, a process, a piece of Java code.
 *
 * <p>The agent calls {@link #prepare}, {@link #start}, then waits for {@link #exit}; {@link #stop}
 * and {@link #remove} may come at any time, also while an earlier call is in progress. Thread-safe;
 * no method blocks. Stages fail with {@link TaskFailure}.
 */
public interface Container {

  /** The task that it runs. */
  TaskId task();

  /** Fetches and sets up all that is needed to start at once. */
  CompletionStage<Void> prepare();

  /**
   * Starts; completes once it has started. One that {@link Runtime#recover} has found does not
   * start again: it only tells how it runs, with the secrets and configs that it was given.
   */
  CompletionStage<ContainerStatus> start();

  /**
   * Completes when what was started has ended, by itself or not; the same stage for every call.
   * Fails with {@link TaskFailure} once it is certain that nothing will ever start.
   */
  CompletionStage<Exit> exit();

  /**
   * Asks it to end, and ends it by force after {@code grace}; completes once it has ended. Also
   * right before or without {@link #start}, which then never happens. Idempotent; a shorter grace
   * replaces a longer one.
   */
  CompletionStage<Void> stop(Duration grace);

  /**
   * Removes all traces but those that {@code stop} already removed; implies a stop without grace.
   * Idempotent.
   */
  CompletionStage<Void> remove();

  /** The health check that the image brings along, if the spec has none; known once prepared. */
  default Optional<HealthCheck> imageHealth() {
    return Optional.empty();
  }

  /**
   * Hears, on any thread and not too often, how the preparation comes along, such as how much of
   * the image is there; later, as {@link Reason.AwaitingHealth}, what is known of why a declared
   * port stays closed. To be set before {@link #prepare}.
   */
  default void onProgress(Consumer<Reason> listener) {}

  /**
   * Hears, on any thread, at which address it is reached, where that shows or changes after {@link
   * #start}: at once if it is known, and with each change.
   */
  default void onAddress(Consumer<Ip> listener) {}

  /**
   * Hears, on any thread, of a program that others stop and start while its task continues: its
   * exit code while it stands still, and null once it runs again.
   */
  default void onStandstill(Consumer<@Nullable Integer> listener) {}

  /**
   * Hears, on any thread, why it has not ended although its program has, or was killed: for example
   * the name and stack of a thread that ignores interrupts. To be set before {@link #start}.
   */
  default void onLinger(Consumer<String> listener) {}

  /**
   * Hears, on any thread, of each TCP port that it listens on: at once of those that are open, and
   * later of every further one. To be called after {@link #start} has completed.
   */
  default void onPort(Consumer<Integer> listener) {}

  /**
   * The TCP ports that its image or service declares, or that its code has announced; empty if it
   * is known to listen on all of them. The agent probes them until the task serves. To be called
   * after {@link #start} has completed.
   */
  default List<Integer> awaitedPorts() {
    return List.of();
  }

  /** Whether it listens on a TCP port by now. By default, a probe connects to the port. */
  default CompletionStage<Boolean> listensOn(int port, Duration timeout) {
    return probe(new Probe.Tcp(port), timeout).thenApply(ProbeResult::healthy);
  }

  /**
   * Follows a check that what runs the task does by itself, as a container engine does with
   * commands.
   *
   * @param listener called on any thread with what was found before and from now on
   * @return ends it; empty if such a check is left to {@link #probe}
   */
  default Optional<AutoCloseable> followHealth(HealthCheck check, HealthListener listener) {
    return Optional.empty();
  }

  /** Hears what health checks find. */
  interface HealthListener {
    /** A check has succeeded. */
    void healthy();

    /** So many checks have failed in a row that the task counts as unhealthy. */
    void unhealthy(Reason.Unhealthy reason);
  }

  /**
   * Does what a health probe wants, once; a probe that takes longer than {@code timeout} has
   * failed, and so has one of a task that does not run.
   */
  CompletionStage<ProbeResult> probe(Probe probe, Duration timeout);

  /**
   * Reads the output.
   *
   * @param options from where, and whether to wait for more
   * @param sink gets the lines in order, one call at a time, on any thread
   * @return closes the reading
   */
  AutoCloseable logs(LogOptions options, LogSink sink);

  /**
   * Runs a command beside the task; its exit code is 127 if there is no such command. Its exit
   * fails with {@link TaskFailure} if the task does not run, or if what is asked for, such as a
   * terminal, is not to be had here.
   */
  Interaction exec(ExecSpec spec, ExecStreams streams);

  /** Runs a command without terminal; completes with its exit code. */
  default CompletionStage<Integer> exec(List<String> command, ExecStreams streams) {
    return exec(ExecSpec.of(command), streams).exit();
  }

  /**
   * Connects to the task's own input, if the spec keeps that open, and outputs from now on. Closing
   * it lets the task run on.
   */
  default Interaction attach(ExecStreams streams) {
    return new OutputAttachment(this, streams);
  }

  /**
   * Replaces the content of some of its files while it runs, each of them as a whole; completes
   * once the task can see it.
   *
   * @param files known by kind and target
   */
  default CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return unsupported("replaces no files of running tasks");
  }

  /** Sends a signal such as {@code HUP} to what runs. */
  default CompletionStage<Void> signal(String name) {
    return unsupported("sends no signals");
  }

  private static <T> CompletionStage<T> unsupported(String what) {
    String text = "this runtime " + what;
    return CompletableFuture.failedFuture(new TaskFailure(new Reason.StartFailed(text), text));
  }

  /**
   * Lists the processes of the running task.
   *
   * @param options what {@code ps} is to show, such as {@code -ef}; only some runtimes heed them
   */
  default CompletionStage<ProcessTable> processes(List<String> options) {
    String text = "the runtime of task " + task() + " tells no processes";
    return CompletableFuture.failedFuture(new TaskFailure(new Reason.StartFailed(text), text));
  }

  /**
   * Opens a TCP connection to a port of the running task, and completes once the task has accepted
   * it. The input of {@code streams} is sent and then closed; what the task sends goes to the first
   * output, which is closed at its end. The result exits when both directions have ended.
   */
  default CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    return unsupported("opens no connections to tasks");
  }

  /**
   * What it uses now. Once it has ended, the stage is complete at once, with the last cumulative
   * figures.
   */
  CompletionStage<Usage> usage();

  /** Whether {@link #usage} has its connections; otherwise balancers and its node count them. */
  default boolean countsConnections() {
    return false;
  }

  /**
   * How it ended.
   *
   * @param code exit code; 0 is success; 128 + n after signal n
   * @param outOfMemory whether it was ended because it used too much memory
   * @param message error text, empty if there is none
   * @param reason why, as data; {@link Reason.Exited} if only the code tells
   * @param result what it has answered; with one, a task of a job has completed even if it was
   *     asked to stop. Null if there is none
   */
  record Exit(
      int code, boolean outOfMemory, String message, Reason reason, @Nullable Payload result) {

    /** An end without a result. */
    public Exit(int code, boolean outOfMemory, String message, Reason reason) {
      this(code, outOfMemory, message, reason, null);
    }

    /** An end of which the code tells all that is known for sure. */
    public Exit(int code, boolean outOfMemory, String message) {
      this(code, outOfMemory, message, new Reason.Exited(code));
    }
  }

  /** Outcome of a probe. */
  record ProbeResult(boolean healthy, int exitCode, String output) {

    /** The result of a probe that has not answered within its timeout. */
    public static ProbeResult late(Duration timeout) {
      BigDecimal seconds = BigDecimal.valueOf(timeout.toMillis(), 3).stripTrailingZeros();
      return new ProbeResult(false, -1, "no answer within " + seconds.toPlainString() + " s");
    }
  }

  /**
   * What a task uses.
   *
   * @param cpuNanos CPU time used so far, in nanoseconds
   * @param memoryBytes memory in use
   * @param processes processes or threads
   * @param openConnections connections from clients that are open; see {@link #countsConnections}
   * @param connections connections from clients so far
   */
  record Usage(
      long cpuNanos, long memoryBytes, long processes, long openConnections, long connections) {

    /** Of a task whose runtime does not count connections. */
    public Usage(long cpuNanos, long memoryBytes, long processes) {
      this(cpuNanos, memoryBytes, processes, 0, 0);
    }
  }
}
