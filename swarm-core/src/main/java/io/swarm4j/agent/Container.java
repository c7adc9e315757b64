package io.swarm4j.agent;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.SteppedContainer;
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
 * The runtime's handle for one task. Depending on the {@link Runtime}, the task may be a container,
 * a process or Java code in this JVM.
 *
 * <p>The agent calls {@link #prepare} and {@link #start}, and then waits for {@link #exit}. It may
 * call {@link #stop} and {@link #remove} at any time, even while an earlier call is in progress.
 * {@link SteppedContainer} implements these ordering rules and is the easiest base class for a new
 * runtime.
 *
 * <p>The agent calls these methods on its loop, and may also stop a task from another thread.
 * Implementations must therefore be thread-safe, and no method may block. A stage that fails does
 * so with a {@link TaskFailure}.
 */
public interface Container {

  /** Returns the id of the task that this container runs. */
  TaskId task();

  /**
   * Fetches and sets up everything that the task needs, such as its image, so that {@link #start}
   * can run without delay.
   */
  CompletionStage<Void> prepare();

  /**
   * Starts the task, and returns a stage that completes once the task has started.
   *
   * <p>A container that {@link Runtime#recover} has returned is not started again. Its stage only
   * reports the container's status, including the versions of the secrets and configs that it was
   * given.
   */
  CompletionStage<ContainerStatus> start();

  /**
   * Returns a stage that completes when the task has exited, whether on its own or because it was
   * stopped. Every call returns the same stage. The stage fails with a {@link TaskFailure} once it
   * is certain that the task will never start.
   */
  CompletionStage<Exit> exit();

  /**
   * Asks the task to stop, and kills it if it is still running after {@code grace}. The returned
   * stage completes once the task has ended.
   *
   * <p>This method may be called before {@link #start}, in which case the task never starts. It may
   * be called repeatedly, and a later call can only shorten the grace period.
   */
  CompletionStage<Void> stop(Duration grace);

  /**
   * Kills the task if it is still running, and removes all of its remaining resources. This method
   * is idempotent.
   */
  CompletionStage<Void> remove();

  /**
   * Returns the health check that the task's image defines, which applies if the spec has none. The
   * result is valid once {@link #prepare} has completed. By default, it is empty.
   */
  default Optional<HealthCheck> imageHealth() {
    return Optional.empty();
  }

  /**
   * Registers a listener for progress messages. Call this method before {@link #prepare}. The
   * default implementation ignores the listener.
   *
   * <p>During the preparation, the listener receives occasional updates, such as the progress of an
   * image pull. After the start, it may receive a {@link Reason.AwaitingHealth} that explains why a
   * declared port is still closed. The listener may be called on any thread.
   */
  default void onProgress(Consumer<Reason> listener) {}

  /**
   * Registers a listener for the task's IP address, for runtimes in which the address becomes known
   * or changes after {@link #start}. The listener is called on any thread, immediately if the
   * address is known and again after each change. The default implementation ignores the listener.
   *
   * @since 0.2.0
   */
  default void onAddress(Consumer<Ip> listener) {}

  /**
   * Registers a listener for a program that a client can stop and restart while its task continues,
   * such as a standalone container. The listener receives the exit code when the program has
   * stopped, and null when it is running. It may be called on any thread. The default
   * implementation ignores the listener.
   *
   * @since 0.2.0
   */
  default void onStandstill(Consumer<@Nullable Integer> listener) {}

  /**
   * Registers a listener that is notified if the task does not end although its program has exited
   * or was killed. Call this method before {@link #start}. The default implementation ignores the
   * listener.
   *
   * <p>The listener receives an explanation on any thread, for example the name and stack trace of
   * a thread that ignores interrupts.
   *
   * @since 0.3.0
   */
  default void onLinger(Consumer<String> listener) {}

  /**
   * Registers a listener for the TCP ports on which the task listens. The listener is called on any
   * thread, immediately for each open port and later for each port that the task opens. Call this
   * method after {@link #start} has completed. The default implementation ignores the listener.
   *
   * @since 0.2.0
   */
  default void onPort(Consumer<Integer> listener) {}

  /**
   * Returns the TCP ports that the agent should probe until the task listens on them. These are the
   * ports that the image or the service declares, and the ports that the task's code has reported.
   * An empty list means that no probing is needed, because the task is known to listen on all its
   * ports. The default implementation returns an empty list. Call this method after {@link #start}
   * has completed.
   *
   * @since 0.3.0
   */
  default List<Integer> awaitedPorts() {
    return List.of();
  }

  /**
   * Checks whether the task is listening on a TCP port. By default, this runs a TCP probe against
   * the port.
   *
   * @since 0.3.0
   */
  default CompletionStage<Boolean> listensOn(int port, Duration timeout) {
    return probe(new Probe.Tcp(port), timeout).thenApply(ProbeResult::healthy);
  }

  /**
   * Subscribes to the results of a health check that the runtime runs itself, as a container engine
   * does for command checks.
   *
   * @param listener receives the latest result and all later results, on any thread
   * @return a handle that ends the subscription. The result is empty if the agent must run the
   *     check through {@link #probe}, which is the default
   */
  default Optional<AutoCloseable> followHealth(HealthCheck check, HealthListener listener) {
    return Optional.empty();
  }

  /** Receives the results of a health check that the runtime runs itself. */
  interface HealthListener {
    /** Called when the health check has succeeded. */
    void healthy();

    /**
     * Called when the health check has failed so many times in a row that the task counts as
     * unhealthy.
     */
    void unhealthy(Reason.Unhealthy reason);
  }

  /**
   * Runs a health probe once. The result is unhealthy if the probe takes longer than {@code
   * timeout} or the task is not running.
   */
  CompletionStage<ProbeResult> probe(Probe probe, Duration timeout);

  /**
   * Starts reading the task's output.
   *
   * @param options selects the lines, and whether to follow new output
   * @param sink receives the lines in order, one call at a time, on any thread
   * @return a handle that stops the reading when it is closed
   */
  AutoCloseable logs(LogOptions options, LogSink sink);

  /**
   * Runs an additional command in the task's environment, as {@code docker exec} does. The exit
   * code is 127 if the command does not exist.
   *
   * <p>The interaction's exit stage fails with a {@link TaskFailure} if the task is not running, or
   * if the runtime does not support a requested feature such as a terminal.
   */
  Interaction exec(ExecSpec spec, ExecStreams streams);

  /**
   * Runs a command in the task's environment without a terminal, and returns a stage that completes
   * with its exit code.
   */
  default CompletionStage<Integer> exec(List<String> command, ExecStreams streams) {
    return exec(ExecSpec.of(command), streams).exit();
  }

  /**
   * Attaches to the task's main program, as {@code docker attach} does. The streams receive the
   * output that is written from now on, and provide input if the spec keeps stdin open. Closing the
   * interaction does not stop the task. The default implementation follows the task's log and sends
   * no input.
   */
  default Interaction attach(ExecStreams streams) {
    return new OutputAttachment(this, streams);
  }

  /**
   * Replaces the whole content of some of the running task's secret and config files. The returned
   * stage completes once the task can see the new content. By default, the stage fails because the
   * operation is not supported.
   *
   * @param files the new files, which are matched to the existing files by kind and target
   */
  default CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return unsupported("cannot replace the secrets or configs of a running task");
  }

  /**
   * Sends a signal, such as {@code HUP}, to the running task. By default, the returned stage fails
   * because the operation is not supported.
   */
  default CompletionStage<Void> signal(String name) {
    return unsupported("cannot send signals to tasks");
  }

  private static <T> CompletionStage<T> unsupported(String what) {
    String text = "this runtime " + what;
    return CompletableFuture.failedFuture(new TaskFailure(new Reason.StartFailed(text), text));
  }

  /**
   * Lists the processes of the running task. By default, the returned stage fails because the
   * operation is not supported.
   *
   * @param options the options for {@code ps}, such as {@code -ef}. Some runtimes ignore them
   * @since 0.2.0
   */
  default CompletionStage<ProcessTable> processes(List<String> options) {
    String text = "the runtime of task " + task() + " cannot list processes";
    return CompletableFuture.failedFuture(new TaskFailure(new Reason.StartFailed(text), text));
  }

  /**
   * Opens a TCP connection to a port of the running task. The returned stage completes once the
   * task has accepted the connection. By default, the stage fails because the operation is not
   * supported.
   *
   * <p>The stdin of {@code streams} is sent to the task and then closed. The task's data is written
   * to stdout, which is closed when the data ends. The interaction exits when both directions have
   * ended.
   *
   * @since 0.3.0
   */
  default CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    return unsupported("cannot open connections to tasks");
  }

  /**
   * Returns the task's current resource usage. After the task has ended, the returned stage is
   * already complete and holds the final cumulative values.
   */
  CompletionStage<Usage> usage();

  /**
   * Returns whether {@link #usage} includes the task's connections. If it does not, which is the
   * default, the load balancers and the node count the connections instead.
   *
   * @since 0.3.0
   */
  default boolean countsConnections() {
    return false;
  }

  /**
   * Describes how a task has exited.
   *
   * @param code the exit code, which is 0 for success and 128 + n after signal n
   * @param outOfMemory whether the task was killed for using too much memory
   * @param message the error message, or an empty string if there is none
   * @param reason the cause in structured form, which is {@link Reason.Exited} if only the exit
   *     code is known
   * @param result the result that the task has returned, or null if there is none. A job's task
   *     that has a result counts as completed, even if it was asked to stop
   */
  record Exit(
      int code, boolean outOfMemory, String message, Reason reason, @Nullable Payload result) {

    /**
     * Creates an exit without a result, whose reason is {@link Reason.Exited} with the given code.
     */
    public Exit(int code, boolean outOfMemory, String message) {
      this(code, outOfMemory, message, new Reason.Exited(code), null);
    }
  }

  /** The result of one run of a health probe. */
  record ProbeResult(boolean healthy, int exitCode, String output) {

    /**
     * Returns the unhealthy result of a probe that did not finish within its timeout.
     *
     * @since 0.2.0
     */
    public static ProbeResult late(Duration timeout) {
      BigDecimal seconds = BigDecimal.valueOf(timeout.toMillis(), 3).stripTrailingZeros();
      return new ProbeResult(false, -1, "no answer within " + seconds.toPlainString() + " s");
    }
  }

  /**
   * The resource usage of a task.
   *
   * @param cpuNanos the CPU time used so far, in nanoseconds
   * @param memoryBytes the memory in use, in bytes
   * @param processes the number of processes or threads
   * @param openConnections the number of open client connections, if the runtime {@linkplain
   *     #countsConnections counts connections}
   * @param connections the total number of client connections so far
   */
  record Usage(
      long cpuNanos, long memoryBytes, long processes, long openConnections, long connections) {

    /** Creates the usage of a task whose runtime does not count connections. */
    public Usage(long cpuNanos, long memoryBytes, long processes) {
      this(cpuNanos, memoryBytes, processes, 0, 0);
    }
  }
}
