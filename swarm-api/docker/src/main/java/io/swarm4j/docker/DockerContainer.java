package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.ExposedPort;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.agent.SteppedContainer;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.LastUsage;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.network.NetworkLookup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A task of the Docker runtime. */
final class DockerContainer extends SteppedContainer {
  private static final Logger LOG = LoggerFactory.getLogger(DockerContainer.class);
  private static final String DEFAULT_SIGNAL = "SIGTERM";
  private static final int KILLED = 137;
  private static final int MAX_RECREATIONS = 2;

  private final DockerRuntime runtime;
  private final String name;
  private final @Nullable TaskContext context;
  private final CompletableFuture<Optional<String>> readable = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicInteger looksAsked = new AtomicInteger();
  private final EngineHealth health = new EngineHealth();
  private final ContainerProbes probes;
  private final LastUsage lastUsage = new LastUsage();
  private volatile @Nullable ContainerMeter meter;
  private volatile @Nullable String id;
  private volatile boolean abandoned;
  private volatile boolean creating;
  private boolean startTried; // by one thread
  private volatile boolean awaitsStart;
  private volatile @Nullable AutoCloseable pull;
  private volatile @Nullable InspectImageResponse image;
  private volatile @Nullable Ip address;
  private volatile Consumer<Reason> progress = reason -> {};
  private volatile boolean terminal;
  private volatile boolean openStdin;
  private volatile boolean exclusive = true;
  private volatile boolean askedToEnd;
  private volatile String stopSignal = DEFAULT_SIGNAL;

  /** A log that ends may have been ended by the engine: only the container tells. */
  private final ContainerLogReading.Source logSource =
      new ContainerLogReading.Source() {
        @Override
        public String id() {
          return knownId();
        }

        @Override
        public CompletionStage<Boolean> runs() {
          return ended.get()
              ? CompletableFuture.completedFuture(false)
              : runtime
                  .looks()
                  .insist(
                      "a look at " + containerName(),
                      () -> EngineContainers.runs(runtime.onEngine().inspect(knownId())),
                      () -> !ended.get());
        }
      };

  /** Of a task that is to be run. */
  DockerContainer(TaskContext context, DockerRuntime runtime) {
    super(context.task().id(), context.name(), runtime.loop());
    this.runtime = runtime;
    this.name = context.name();
    this.context = context;
    this.awaitsStart = true;
    this.probes = new ContainerProbes(runtime, context, this::knownId, () -> address);
    exit().whenComplete((exit, failure) -> readable.complete(Optional.empty()));
    exit().whenComplete((exit, failure) -> forgetFilesIf(failure != null && id != null));
  }

  /** Of a container that was found, running or ended by itself. */
  DockerContainer(TaskId task, InspectContainerResponse found, DockerRuntime runtime) {
    super(task, found.getName(), runtime.loop());
    this.runtime = runtime;
    this.name = found.getName();
    this.context = null;
    this.probes = new ContainerProbes(runtime, null, this::knownId, () -> address);
    this.id = found.getId();
    readable.complete(Optional.of(found.getId()));
    Map<String, String> labels = found.getConfig().getLabels();
    resume(
        status(found, List.of())
            .withPayloads(ContainerLabels.payloads(labels == null ? Map.of() : labels)));
    poll(found);
  }

  /** A task that never starts stays in the history, but its secrets need not. */
  private void forgetFilesIf(boolean neverStarts) {
    if (neverStarts) {
      runtime.work().execute(() -> runtime.cleanup().ended(task()));
    }
  }

  private TaskContext fresh() {
    return Objects.requireNonNull(context, "a container that was found is not prepared");
  }

  /** The engine's id of the container. */
  private String knownId() {
    return Objects.requireNonNull(id, "not created yet");
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  // --- steps ------------------------------------------------------------------------------------

  @Override
  protected CompletionStage<Void> doPrepare() {
    return runtime
        .work()
        .<Void>call(
            () -> {
              prepareNow(fresh());
              return null;
            });
  }

  private void prepareNow(TaskContext task) throws InterruptedException {
    image =
        runtime
            .retrying()
            .get(
                () -> runtime.ensureImage(task, progress, cancel -> pull = cancel),
                () -> !abandoned);
    pull = null;
    if (abandoned) {
      return; // no caller waits for it
    }
    creating = true;
    try {
      String made = runtime.retrying().get(() -> runtime.onEngine().create(task), () -> !abandoned);
      id = made;
      runtime.created(made, this);
    } catch (RuntimeException failure) {
      runtime.startFailures().failed(task.task().serviceId(), failure);
      throw failure;
    } finally {
      if (id == null || abandoned) {
        runtime.cleanup().ended(task());
      }
    }
  }

  @Override
  protected void abandonPreparation() {
    abandoned = true;
    AutoCloseable running = pull;
    if (running != null) {
      try {
        running.close();
      } catch (Exception ended) {
        LOG.debug("task={} did not end its pull gracefully", name, ended);
      }
    }
  }

  @Override
  protected CompletionStage<ContainerStatus> doStart() {
    return runtime.work().call(this::startNow);
  }

  private ContainerStatus startNow() throws InterruptedException {
    InspectContainerResponse found;
    try {
      RuntimeException refusal = runtime.retrying().get(this::startOnce).orElse(null);
      for (int i = 0;
          i < MAX_RECREATIONS && refusal != null && EngineFailures.isRemoved(refusal);
          i++) {
        recreate(refusal);
        refusal = runtime.retrying().get(this::startOnce).orElse(null);
      }
      awaitsStart = false;
      found = inspected();
      if (refusal != null && isCreatedOnly(found)) {
        throw refusal;
      }
      readable.complete(Optional.of(found.getId())); // before the start there is nothing to follow
    } catch (RuntimeException failure) {
      runtime.startFailures().failed(fresh().task().serviceId(), failure);
      throw runtime.ends().startFailed(failure, image);
    }
    runtime.startFailures().reset();
    Integer pid = found.getState().getPid();
    if (pid != null && pid > 0) {
      TaskContext task = fresh();
      if (NetworkLookup.ofNode(task.task(), task.service())
          == null) { // never change the node's own
        runtime.networking().started(task, pid);
      }
    }
    if (fresh().service().mode().isJob()) {
      LastUsage.follow(this, loop(), () -> !ended.get());
    }
    return status(found, fresh().service().task().container().exposedPorts());
  }

  /** A prune takes a container that waits for its start, and with it its networks and its image. */
  private void recreate(RuntimeException refusal) throws InterruptedException {
    LOG.info("task={} is prepared again: {}", name, EngineFailures.text(refusal));
    runtime.forget(knownId());
    startTried = false;
    prepareNow(fresh()); // which removes what is left under its name
  }

  /**
   * A task is used once: what has ended is not started again by a repeated call.
   *
   * @return the engine's refusal, which may come although the container runs
   */
  private Optional<RuntimeException> startOnce() {
    if (startTried && !isCreatedOnly(runtime.onEngine().inspect(knownId()))) {
      return Optional.empty();
    }
    startTried = true;
    try {
      runtime.onEngine().start(knownId());
      return Optional.empty();
    } catch (RuntimeException refusal) {
      if (EngineFailures.isOutage(refusal)) {
        throw refusal;
      }
      return Optional.of(refusal);
    }
  }

  private static boolean isCreatedOnly(InspectContainerResponse found) {
    return "created".equals(found.getState().getStatus());
  }

  private InspectContainerResponse inspected() throws InterruptedException {
    return runtime
        .retrying()
        .insist(() -> runtime.onEngine().inspect(knownId()), () -> !ended.get());
  }

  private ContainerStatus status(InspectContainerResponse found, List<Integer> declared) {
    TreeSet<Integer> ports = new TreeSet<>(declared);
    ExposedPort[] exposed = found.getConfig().getExposedPorts();
    if (exposed != null) {
      for (ExposedPort port : exposed) {
        ports.add(port.getPort());
      }
    }
    address = runtime.onEngine().address(found);
    terminal = Boolean.TRUE.equals(found.getConfig().getTty());
    openStdin = Boolean.TRUE.equals(found.getConfig().getStdinOpen());
    exclusive = EngineContainers.isExclusive(found);
    String wanted = context == null ? null : context.service().task().container().stopSignal();
    stopSignal = wanted == null ? stopSignal(found) : wanted;
    Integer pid = found.getState().getPid();
    boolean ownStack = !"host".equals(found.getHostConfig().getNetworkMode());
    meter =
        new ContainerMeter(
            Path.of("/"),
            found.getId(),
            pid == null ? 0 : pid,
            ownStack && runtime.kernel() != null);
    boolean attached =
        context == null
            || context.task().attachments().stream()
                .anyMatch(attachment -> attachment.address().equals(address));
    return new ContainerStatus(
        found.getId(), pid == null ? 0 : pid, null, List.copyOf(ports), attached ? null : address);
  }

  /** The library has no field for it, and keeps unknown ones only at the top of an answer. */
  private static String stopSignal(InspectContainerResponse found) {
    return found.getRawValues().get("Config") instanceof Map<?, ?> config
            && config.get("StopSignal") instanceof String signal
            && !signal.isEmpty()
        ? signal
        : DEFAULT_SIGNAL;
  }

  @Override
  protected void askToEnd() {
    askedToEnd = true;
    send(stopSignal);
  }

  @Override
  protected void forceToEnd() {
    send("SIGKILL");
  }

  private void send(String signal) {
    runtime
        .signals()
        .insist(
            signal + " to " + containerName(),
            () -> {
              // The kernel forgets the figures when the container ends.
              Optional.ofNullable(meter)
                  .flatMap(ContainerMeter::fromFiles)
                  .ifPresent(lastUsage::note);
              return runtime.onEngine().kill(knownId(), signal);
            },
            () -> !ended.get())
        .whenComplete(
            (sent, failure) -> {
              if (failure != null) {
                LOG.debug("task={} gets no {}", name, signal, failure);
                poll();
              }
            });
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return runtime
        .work()
        .<Void>call(
            () -> {
              runtime.files().replace(task(), files);
              return null;
            });
  }

  @Override
  public CompletionStage<Void> signal(String signal) {
    return runtime
        .work()
        .<Void>call(
            () -> {
              runtime.retrying().get(() -> runtime.onEngine().kill(knownId(), "SIG" + signal));
              return null;
            });
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    return onEngine()
        .thenCompose(
            found ->
                found.isPresent()
                    ? runtime.removals().remove(found.get(), task(), containerName()).gone()
                    : CompletableFuture.completedFuture(null))
        .thenCompose(
            gone ->
                runtime
                    .work()
                    .<Void>call(
                        () -> {
                          runtime.removed(this, id);
                          return null;
                        }));
  }

  /** What there is to remove: also what was created although no answer told so. */
  private CompletionStage<Optional<String>> onEngine() {
    return id == null && creating
        ? runtime
            .looks()
            .insist(
                "a search for " + containerName(),
                () -> runtime.onEngine().find(task()),
                () -> true)
        : CompletableFuture.completedFuture(Optional.ofNullable(id));
  }

  private String containerName() {
    return context == null ? ContainerNames.shown(name) : ContainerNames.of(context);
  }

  // --- what the engine tells ---------------------------------------------------------------------

  /**
   * The engine has told that the program ended. It answers questions about the container once it
   * has tidied up, which takes seconds where many end at once; who comes next waits for that only
   * if it may need what is given back, or it is not yet known why this one ended.
   *
   * @param code of its exit; null if the engine did not tell
   */
  void died(@Nullable Integer code) {
    if (code == null || code == KILLED || exclusive || !askedToEnd) {
      poll();
    } else if (ended.compareAndSet(false, true)) {
      runtime.cleanup().ended(task());
      hasEnded(new Exit(code, false, ""));
    }
  }

  /** Finds out where a container is that something may have happened to. */
  void poll() {
    if (looksAsked.getAndIncrement() == 0) {
      checkOnce();
    }
  }

  /** What is asked for meanwhile is answered by one more look. */
  private void checkOnce() {
    int asked = looksAsked.get();
    String sought = id;
    runtime
        .looks()
        .insist("a look at " + containerName(), this::checkNow, () -> !ended.get())
        .whenComplete(
            (found, failure) -> {
              if (failure != null && EngineFailures.isNotFound(failure)) {
                runtime.work().execute(() -> gone(sought)); // which deletes files
              } else if (failure != null) {
                LOG.debug("task={} cannot be looked at", name, failure);
              }
              if (looksAsked.addAndGet(-asked) > 0) {
                checkOnce();
              }
            });
  }

  private boolean checkNow() {
    poll(runtime.onEngine().inspect(knownId()));
    return true;
  }

  private void poll(InspectContainerResponse found) {
    InspectContainerResponse.ContainerState state = found.getState();
    String status = Objects.requireNonNullElse(state.getStatus(), "");
    if (status.equals("exited") || status.equals("dead")) {
      if (ended.get()) {
        return;
      }
      Exit exit = runtime.ends().of(found, image);
      if (ended.compareAndSet(false, true)) {
        runtime.cleanup().ended(task());
        hasEnded(exit);
      }
    } else if (state.getHealth() != null) {
      health.found(state.getHealth());
    }
  }

  /**
   * Another client has removed the container: how it ended is not known. One that has not started
   * is made again by its start.
   */
  void gone(@Nullable String which) {
    if (!awaitsStart && Objects.equals(which, id) && ended.compareAndSet(false, true)) {
      runtime.cleanup().ended(task());
      hasEnded(new Exit(137, false, "the container was removed from the engine"));
    }
  }

  @Override
  public Optional<HealthCheck> imageHealth() {
    InspectImageResponse found = image;
    return found == null || found.getConfig() == null
        ? Optional.empty()
        : DockerHealthChecks.ofImage(found.getConfig().getHealthcheck());
  }

  @Override
  public Optional<AutoCloseable> followHealth(HealthCheck check, HealthListener listener) {
    // Podman checks only with the timers of systemd, and knows no start interval.
    return DockerHealthChecks.isForEngine(check) && !runtime.engine().isPodman()
        ? Optional.of(health.follow(listener))
        : Optional.empty();
  }

  // --- questions ---------------------------------------------------------------------------------

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    if (!isRunning()) {
      return CompletableFuture.completedFuture(new ProbeResult(false, -1, "the task does not run"));
    }
    return runtime
        .work()
        .callWithin(timeout, () -> probes.run(probe, timeout), () -> ProbeResult.late(timeout))
        .exceptionally(failure -> new ProbeResult(false, 1, EngineFailures.text(failure)));
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    LateReading reading = new LateReading();
    readable.thenAccept(
        container -> {
          if (container.isPresent()) {
            reading.begin(new ContainerLogReading(runtime, logSource, options, sink));
          } else {
            sink.end();
          }
        });
    return reading;
  }

  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    return isRunning()
        ? EngineCommand.start(runtime.engine(), runtime.work(), knownId(), spec, streams)
        : Interaction.failed(EngineFailures.startFailed("task " + name + " does not run"));
  }

  @Override
  public Interaction attach(ExecStreams streams) {
    if (!isRunning()) {
      return Interaction.failed(EngineFailures.startFailed("task " + name + " does not run"));
    }
    return new EngineAttachment(
        runtime.engine(), runtime.work(), knownId(), terminal, openStdin, streams, exit());
  }

  @Override
  public CompletionStage<ProcessTable> processes(List<String> options) {
    return isRunning()
        ? runtime.work().call(() -> runtime.onEngine().processes(knownId(), options))
        : CompletableFuture.failedFuture(
            EngineFailures.startFailed("task " + name + " does not run"));
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    return isRunning()
        ? runtime.work().call(() -> probes.connect(port, streams))
        : CompletableFuture.failedFuture(EngineFailures.startFailed("it does not run"));
  }

  @Override
  public CompletionStage<Usage> usage() {
    ContainerMeter present = meter;
    if (present == null || ended.get()) {
      return CompletableFuture.completedFuture(lastUsage.ofEnded());
    }
    return runtime.work().call(() -> lastUsage.note(present.read(runtime.engine())));
  }

  @Override
  public boolean countsConnections() {
    ContainerMeter present = meter;
    return present != null && present.countsConnections();
  }
}
