package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.DockerObject;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.LastUsage;
import io.swarm4j.agent.internal.SteppedContainer;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.SharedCall;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A task that runs as a container on an engine. This class has the parts of a container's life that
 * are the same on a server and in a test: it moves the blocking steps to worker threads, and
 * provides probes, logs, commands and usage. A subclass decides how the container is created, how
 * it is reached and how its exit is detected.
 *
 * <p>{@link SteppedContainer} orders the lifecycle steps on the runtime's loop. The steps run on
 * several threads, so shared fields must be volatile or atomic.
 */
public abstract class EngineTask extends SteppedContainer
    implements ContainerAbilities, TaskStorage {
  /** The exit code of a container that was killed. */
  protected static final int KILLED = 137;

  /** The number of bytes of a probe's output that are kept, as in Docker. */
  private static final int MAX_OUTPUT = 4096;

  private static final Duration RESUME_RETRY = Duration.ofMillis(500);

  protected final ContainerTools tools;
  private final SharedCall<Usage> usages = new SharedCall<>(this::measure);
  protected final String name;
  protected final LastUsage lastUsage = new LastUsage();

  /** The container's image, or null before the preparation and for an adopted container. */
  protected volatile @Nullable InspectImageResponse image;

  protected final ContainerFiles transfers;
  protected final ContainerPause pause;

  private final CompletableFuture<Boolean> hasLog = new CompletableFuture<>();
  private volatile @Nullable ProbeResult lastCommandProbe;

  /** A step that may block. */
  protected interface Step {
    void run() throws Exception;
  }

  protected EngineTask(TaskId task, String name, ContainerTools tools) {
    super(task, name, tools.loop());
    this.tools = tools;
    this.name = name;
    this.transfers = new ContainerFiles(tools.engine());
    this.pause = new ContainerPause(tools.engine(), this::notePause);
    Callbacks.whenComplete(exit(), (_, _) -> transfers.refuse(null));
    Callbacks.whenComplete(exit(), (_, _) -> hasLog.complete(false));
  }

  /** Returns the container's id on the engine. The container must have been created. */
  protected abstract String containerId();

  /** Obtains the image and prepares the container, on a worker thread. */
  protected abstract void prepareNow() throws Exception;

  /** Starts the container, on a worker thread. */
  protected abstract ContainerStatus startNow() throws Exception;

  /** Returns a reading of the task's log that has not been started yet. */
  protected abstract ContainerLogReading newLogReading(LogOptions options, LogSink sink);

  /** Returns the meter of the container, or null if the container is not running. */
  protected abstract @Nullable ContainerMeter meter();

  @Override
  protected final CompletionStage<Void> doPrepare() {
    return onWorker(this::prepareNow);
  }

  @Override
  protected final CompletionStage<ContainerStatus> doStart() {
    return tools.work().call(this::startNow);
  }

  protected final CompletionStage<Void> onWorker(Step step) {
    return tools
        .work()
        .<Void>call(() -> {
          step.run();
          return null;
        });
  }

  protected final <T extends @Nullable Object> CompletionStage<T> whileRunning(Callable<T> call) {
    return isRunning() ? tools.work().call(call) : CompletableFuture.failedFuture(notRunning());
  }

  protected final TaskFailure notRunning() {
    return EngineFailures.startFailed("task " + name + " is not running");
  }

  /** Converts the engine's error from starting the container into a task failure. */
  protected final TaskFailure startFailed(RuntimeException failure) {
    return new ContainerExits(tools).startFailed(failure, image);
  }

  protected final Exit exitOf(InspectContainerResponse exited) {
    return new ContainerExits(tools).of(exited, image);
  }

  /**
   * Returns the stop signal of an inspected container or image, or SIGTERM if it has none. The
   * value is read from the raw JSON, because docker-java has no field for it and preserves unknown
   * fields only at the top level of a response.
   */
  protected static String stopSignal(DockerObject inspected) {
    return inspected.getRawValues().get("Config") instanceof Map<?, ?> config
            && config.get("StopSignal") instanceof String signal
            && !signal.isEmpty()
        ? signal
        : "SIGTERM";
  }

  @Override
  public Optional<HealthCheck> imageHealth() {
    InspectImageResponse found = image;
    return found == null || found.getConfig() == null
        ? Optional.empty()
        : DockerHealthChecks.ofImage(found.getConfig().getHealthcheck());
  }

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    if (!isRunning()) {
      return CompletableFuture.completedFuture(
          new ProbeResult(false, -1, "the task is not running"));
    }
    boolean isCommand = probe instanceof Probe.Exec || probe instanceof Probe.Shell;
    ProbeResult last = lastCommandProbe;
    if (isCommand && last != null && last.healthy() && transfers.isBusy()) {
      // The engine starts no command during a transfer, which says nothing about the task's health.
      return CompletableFuture.completedFuture(last);
    }
    return tools
        .urgent()
        .callWithin(timeout, () -> runProbe(probe, timeout), () -> ProbeResult.late(timeout))
        .exceptionally(failure -> new ProbeResult(false, 1, EngineFailures.text(failure)))
        .thenApply(result -> {
          if (isCommand) {
            lastCommandProbe = result;
          }
          return result;
        });
  }

  /**
   * Runs a command probe on a worker thread. A subclass adds the kinds of probes that depend on its
   * network.
   */
  protected ProbeResult runProbe(Probe probe, Duration timeout) throws Exception {
    return switch (probe) {
      case Probe.Exec exec -> runCommand(exec.command());
      case Probe.Shell shell -> runCommand(List.of("/bin/sh", "-c", shell.line()));
      case Probe.Callback callback -> {
        String text =
            "no health callback is registered under the name "
                + callback.name()
                + "; register it with DockerRuntime.Builder.callback";
        yield new ProbeResult(false, 1, text);
      }
      case Probe.Http _, Probe.Tcp _ -> throw unreachable();
      case Probe.Disabled _ -> new ProbeResult(true, 0, "");
    };
  }

  protected static TaskFailure unreachable() {
    return EngineFailures.startFailed(
        "the container has no IP address that is reachable from this node");
  }

  private ProbeResult runCommand(List<String> words) throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ExecStreams streams = new ExecStreams(InputStream.nullInputStream(), output, output);
    ExecSpec spec = ExecSpec.builder().command(words).build();
    try (Interaction command = tools.exec(containerId(), spec, streams)) {
      int code = command.exit().toCompletableFuture().get();
      int length = Math.min(output.size(), MAX_OUTPUT);
      return new ProbeResult(
          code == 0, code, new String(output.toByteArray(), 0, length, StandardCharsets.UTF_8));
    }
  }

  @Override
  public final CompletionStage<?> whenOutOfReach() {
    return tools.whenSilent();
  }

  @Override
  public Optional<String> nameOnEngine() {
    return Optional.of(
        name.endsWith("." + task()) ? ContainerNames.shown(name) : name + "." + task());
  }

  /** Lets the log readers begin. The log can be followed only after the container has started. */
  protected final void openLog() {
    hasLog.complete(true);
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    LateReading reading = new LateReading();
    Callbacks.thenAccept(
        hasLog,
        started -> {
          if (started) {
            reading.begin(newLogReading(options, sink));
          } else {
            sink.end();
          }
        });
    return reading;
  }

  @Override
  public Interaction exec(ExecSpec command, ExecStreams streams) {
    return isRunning()
        ? tools.exec(containerId(), command, streams)
        : Interaction.failed(notRunning());
  }

  @Override
  public CompletionStage<ProcessTable> processes(List<String> options) {
    return whileRunning(() -> tools.onEngine().processes(containerId(), options));
  }

  // --- Files and pauses ---

  @Override
  public final Executor threads() {
    return tools.work();
  }

  @Override
  public final Archive read(String path) throws IOException {
    if (!hasLog.getNow(false)) {
      throw new IOException(
          "task " + name + " has not started, so it has no files; name a task that has");
    } else if (!isRunning() && isSingleWriter()) {
      throw new IOException(
          "task "
              + name
              + " has ended, and reading its files would mount the storage of its successor; name the running task");
    }
    return transfers.read(containerId(), path);
  }

  /** Checks whether the task's storage may be mounted on only one node at a time. */
  protected boolean isSingleWriter() {
    return false;
  }

  @Override
  public final void unpack(String folder, Archive files) throws IOException {
    if (!isRunning()) {
      throw new IOException("task " + name + " is not running; name a running task");
    }
    transfers.unpack(containerId(), folder, files);
  }

  @Override
  public final CompletionStage<?> pause() {
    pause.want(true);
    return whileRunning(() -> pause.apply(containerId()));
  }

  @Override
  public final CompletionStage<?> resume() {
    pause.want(false);
    CompletableFuture<@Nullable Void> resumed = new CompletableFuture<>();
    resumeUntilDone(resumed);
    return resumed.minimalCompletionStage();
  }

  private void resumeUntilDone(CompletableFuture<@Nullable Void> resumed) {
    Callbacks.whenComplete(
        whileRunning(this::applyPause),
        (_, failure) -> {
          if (failure == null || !isRunning() || tools.isClosed()) {
            resumed.complete(null);
          } else {
            loop().schedule(RESUME_RETRY, () -> resumeUntilDone(resumed));
          }
        });
  }

  private boolean applyPause() {
    if (pause.isOverdue()) {
      transfers.abort();
    }
    return pause.apply(containerId());
  }

  /** Is called before the node pauses the container, and after it has resumed it. */
  protected void notePause(boolean paused) {}

  /** Ends the transfers and the node's pause, which would delay a stop. This method blocks. */
  protected final void prepareToStop(String signal) {
    transfers.refuse(
        isRunning() ? "task " + name + " is stopping; try again when it has ended" : null);
    transfers.abort();
    // Docker kills a paused container without letting it run again, but Podman refuses to.
    if (!signal.equals("SIGKILL") || tools.engine().isPodman()) {
      pause.want(false);
      pause.apply(containerId());
    }
  }

  @Override
  public CompletionStage<Usage> usage() {
    return meter() == null ? CompletableFuture.completedFuture(lastUsage.ofEnded()) : usages.call();
  }

  private CompletionStage<Usage> measure() {
    ContainerMeter meter = meter();
    return meter == null
        ? CompletableFuture.completedFuture(lastUsage.ofEnded())
        : tools.work().call(() -> lastUsage.note(meter.read(tools.engine())));
  }
}
