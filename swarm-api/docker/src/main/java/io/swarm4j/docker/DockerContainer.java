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
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.LastUsage;
import io.swarm4j.docker.ContainerLifecycle.Ending;
import io.swarm4j.docker.ContainerLifecycle.Progress;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.time.internal.Callbacks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one task as a container on a Docker or Podman engine.
 *
 * <p>This class holds the container's id, its image and its {@link ContainerLifecycle}. {@link
 * SteppedContainer} orders the lifecycle steps on the runtime's loop. Each step calls the engine on
 * a worker thread, and engine events arrive on yet another thread, so the shared fields are
 * volatile or atomic.
 *
 * <p>A running container is not polled. Its exit and health are learned from the engine's events,
 * and it is inspected again after every outage. Calls to the engine are retried during an outage,
 * so each step must tolerate that an unanswered call has already taken effect.
 */
final class DockerContainer extends SteppedContainer {
  private static final Logger LOG = LoggerFactory.getLogger(DockerContainer.class);
  private static final String DEFAULT_SIGNAL = "SIGTERM";
  private static final int KILLED = 137;
  private static final int MAX_RECREATIONS = 2;

  private final ContainerTools tools;
  private final Registry registry;
  private final ContainerLifecycle lifecycle;
  private final String name;
  private final @Nullable TaskContext context;
  private final CompletableFuture<Optional<String>> readable = new CompletableFuture<>();
  private final AtomicInteger pendingInspections = new AtomicInteger();
  private final EngineHealth health = new EngineHealth();
  private final ContainerProbes probes;
  private final LastUsage lastUsage = new LastUsage();
  private volatile @Nullable String id;
  private volatile @Nullable AutoCloseable pull;
  private volatile @Nullable InspectImageResponse image;
  private volatile Consumer<Reason> progress = reason -> {};
  private volatile Details details = Details.UNKNOWN;

  /** Keeps track of the containers of a runtime, so that the engine's events reach them. */
  interface Registry {
    void created(String id, DockerContainer container);

    /** Forgets an id whose container has disappeared before its start, and is created again. */
    void forget(String id);

    /** Releases the files and networks of a task whose container is gone. This method blocks. */
    void removed(DockerContainer container, @Nullable String id);
  }

  /**
   * The results of the inspection that follows the start.
   *
   * @param exclusive whether the container holds a host port or a fixed address that the next task
   *     may need
   */
  private record Details(
      @Nullable Ip address,
      boolean terminal,
      boolean openStdin,
      boolean exclusive,
      String stopSignal,
      @Nullable ContainerMeter meter) {
    static final Details UNKNOWN = new Details(null, false, false, true, DEFAULT_SIGNAL, null);
  }

  /**
   * Gives a log reader access to this container. The engine may end a log stream while the
   * container still runs, so the reader must check the container's state.
   */
  private final ContainerLogReading.Source logSource =
      new ContainerLogReading.Source() {
        @Override
        public String id() {
          return knownId();
        }

        @Override
        public CompletionStage<Boolean> runs() {
          return lifecycle.hasEnded()
              ? CompletableFuture.completedFuture(false)
              : tools
                  .inspections()
                  .getRetryingServerErrors(
                      "the inspection of container " + containerName(),
                      () -> EngineContainers.runs(tools.onEngine().inspect(knownId())),
                      () -> !lifecycle.hasEnded());
        }
      };

  /** Creates the object for a new task, whose container does not exist yet. */
  DockerContainer(TaskContext context, ContainerTools tools, Registry registry) {
    super(context.task().id(), context.name(), tools.loop());
    this.tools = tools;
    this.registry = registry;
    this.name = context.name();
    this.context = context;
    this.lifecycle = new ContainerLifecycle(Progress.PULLING);
    this.probes = new ContainerProbes(tools, context, this::knownId, () -> details.address());
    exit().whenComplete((exit, failure) -> readable.complete(Optional.empty()));
    exit().whenComplete((exit, failure) -> forgetFilesIf(failure != null && id != null));
  }

  /** Adopts a running or exited container from a previous run of the node. */
  DockerContainer(
      TaskId task, InspectContainerResponse found, ContainerTools tools, Registry registry) {
    super(task, found.getName(), tools.loop());
    this.tools = tools;
    this.registry = registry;
    this.name = found.getName();
    this.context = null;
    this.lifecycle = new ContainerLifecycle(Progress.STARTED);
    this.probes = new ContainerProbes(tools, null, this::knownId, () -> details.address());
    this.id = found.getId();
    readable.complete(Optional.of(found.getId()));
    Map<String, String> labels = found.getConfig().getLabels();
    resume(
        status(found, List.of())
            .withPayloads(ContainerLabels.payloads(labels == null ? Map.of() : labels)));
    poll(found);
  }

  /**
   * Deletes the task's secret and config files if {@code neverStarts} is true. A task whose
   * container will never start stays in the task history, but has no further use for these files.
   */
  private void forgetFilesIf(boolean neverStarts) {
    if (neverStarts) {
      tools.work().execute(() -> tools.cleanup().ended(task()));
    }
  }

  private TaskContext requireContext() {
    return Objects.requireNonNull(
        context, "an adopted container has no task context and cannot be prepared or started");
  }

  /** Returns the container's id on the engine. The container must have been created. */
  private String knownId() {
    return Objects.requireNonNull(id, "the container has not been created yet");
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  // --- Lifecycle steps ---

  @Override
  protected CompletionStage<Void> doPrepare() {
    return tools
        .work()
        .<Void>call(
            () -> {
              prepareNow(requireContext());
              return null;
            });
  }

  private void prepareNow(TaskContext task) throws InterruptedException {
    image = tools.retrying().get(() -> ensureImage(task), () -> !lifecycle.isAbandoned());
    pull = null;
    if (lifecycle.isAbandoned()) {
      // Skips creating the container, because the task has been stopped and no caller is waiting
      // for it.
      return;
    }
    lifecycle.creating();
    try {
      String made =
          tools.retrying().get(() -> tools.onEngine().create(task), () -> !lifecycle.isAbandoned());
      id = made;
      registry.created(made, this);
    } catch (RuntimeException failure) {
      tools.startFailures().failed(task.task().serviceId(), failure);
      throw failure;
    } finally {
      if (id == null || lifecycle.isAbandoned()) {
        tools.cleanup().ended(task());
      }
    }
  }

  private InspectImageResponse ensureImage(TaskContext task) {
    try {
      return tools.images().ensure(task, progress, cancel -> pull = cancel);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new TaskFailure(
          new Reason.Stopped("interrupted"), "the image pull was interrupted", stop);
    }
  }

  @Override
  protected void abandonPreparation() {
    lifecycle.abandon();
    AutoCloseable running = pull;
    if (running != null) {
      try {
        running.close();
      } catch (Exception ended) {
        LOG.debug("the image pull of task={} could not be cancelled cleanly", name, ended);
      }
    }
  }

  @Override
  protected CompletionStage<ContainerStatus> doStart() {
    return tools.work().call(this::startNow);
  }

  private ContainerStatus startNow() throws InterruptedException {
    InspectContainerResponse found;
    try {
      RuntimeException refusal = tools.retrying().get(this::startOnce).orElse(null);
      for (int i = 0;
          i < MAX_RECREATIONS && refusal != null && EngineFailures.isRemoved(refusal);
          i++) {
        recreate(refusal);
        refusal = tools.retrying().get(this::startOnce).orElse(null);
      }
      lifecycle.started();
      found = inspected();
      if (refusal != null && isCreatedOnly(found)) {
        throw refusal;
      }
      // Lets log readers begin only now, because the log can be followed only after the container
      // has started.
      readable.complete(Optional.of(found.getId()));
    } catch (RuntimeException failure) {
      tools.startFailures().failed(requireContext().task().serviceId(), failure);
      throw tools.ends().startFailed(failure, image);
    }
    tools.startFailures().reset();
    Integer pid = found.getState().getPid();
    if (pid != null && pid > 0) {
      TaskContext task = requireContext();
      if (NetworkLookup.ofNode(task.task(), task.service())
          // Skips a predefined network such as "host", which belongs to the node and must never be
          // reconfigured.
          == null) {
        tools.networking().started(task, pid);
      }
    }
    if (requireContext().service().mode().isJob()) {
      LastUsage.follow(this, loop(), () -> !lifecycle.hasEnded());
    }
    return status(found, requireContext().service().task().container().exposedPorts());
  }

  /**
   * Prepares the task again because its container or network was removed before the container
   * started. This happens with {@code docker system prune}, which removes unstarted containers
   * together with their networks and images.
   */
  private void recreate(RuntimeException refusal) throws InterruptedException {
    LOG.info(
        "task={} is being prepared again because its container or network was removed before it"
            + " started: {}",
        name,
        EngineFailures.text(refusal));
    registry.forget(knownId());
    prepareNow(requireContext()); // Also removes any leftover container of that name.
  }

  /**
   * Starts the container, unless an earlier attempt has already started it. A task runs only once,
   * so a retry must not restart a container that has exited in the meantime.
   *
   * @return the engine's error, if it returned one. The container may be running despite the error
   */
  private Optional<RuntimeException> startOnce() {
    if (lifecycle.progress() == Progress.STARTING
        && !isCreatedOnly(tools.onEngine().inspect(knownId()))) {
      return Optional.empty();
    }
    lifecycle.starting();
    try {
      tools.onEngine().start(knownId());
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
    return tools
        .retrying()
        .getRetryingServerErrors(
            () -> tools.onEngine().inspect(knownId()), () -> !lifecycle.hasEnded());
  }

  private ContainerStatus status(InspectContainerResponse found, List<Integer> declared) {
    TreeSet<Integer> ports = new TreeSet<>(declared);
    ExposedPort[] exposed = found.getConfig().getExposedPorts();
    if (exposed != null) {
      for (ExposedPort port : exposed) {
        ports.add(port.getPort());
      }
    }
    Ip address = tools.onEngine().address(found);
    String wanted = context == null ? null : context.service().task().container().stopSignal();
    Integer pid = found.getState().getPid();
    boolean ownStack = !"host".equals(found.getHostConfig().getNetworkMode());
    ContainerMeter meter =
        new ContainerMeter(
            Path.of("/"), found.getId(), pid == null ? 0 : pid, ownStack && tools.kernel() != null);
    details =
        new Details(
            address,
            Boolean.TRUE.equals(found.getConfig().getTty()),
            Boolean.TRUE.equals(found.getConfig().getStdinOpen()),
            EngineContainers.isExclusive(found),
            wanted == null ? stopSignal(found) : wanted,
            meter);
    boolean attached =
        context == null
            || context.task().attachments().stream()
                .anyMatch(attachment -> attachment.address().equals(address));
    return new ContainerStatus(
        found.getId(), pid == null ? 0 : pid, null, List.copyOf(ports), attached ? null : address);
  }

  /**
   * Returns the container's stop signal, or SIGTERM if it has none. The value is read from the raw
   * JSON, because docker-java has no field for it and preserves unknown fields only at the top
   * level of a response.
   */
  private static String stopSignal(InspectContainerResponse found) {
    return found.getRawValues().get("Config") instanceof Map<?, ?> config
            && config.get("StopSignal") instanceof String signal
            && !signal.isEmpty()
        ? signal
        : DEFAULT_SIGNAL;
  }

  @Override
  protected void askToEnd() {
    lifecycle.signal();
    send(details.stopSignal());
  }

  @Override
  protected void forceToEnd() {
    send("SIGKILL");
  }

  private void send(String signal) {
    tools
        .signals()
        .getRetryingServerErrors(
            "the delivery of " + signal + " to " + containerName(),
            () -> {
              // Record the usage first, because the kernel discards it when the container exits.
              Optional.ofNullable(details.meter())
                  .flatMap(ContainerMeter::fromFiles)
                  .ifPresent(lastUsage::note);
              return tools.onEngine().kill(knownId(), signal);
            },
            () -> !lifecycle.hasEnded())
        .whenComplete(
            (sent, failure) -> {
              if (failure != null) {
                LOG.debug("task={} could not be sent {}", name, signal, failure);
                poll();
              }
            });
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return tools
        .work()
        .<Void>call(
            () -> {
              tools.files().replace(task(), files);
              return null;
            });
  }

  @Override
  public CompletionStage<Void> signal(String signal) {
    return tools
        .work()
        .<Void>call(
            () -> {
              tools.retrying().get(() -> tools.onEngine().kill(knownId(), "SIG" + signal));
              return null;
            });
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    return onEngine()
        .thenCompose(
            found ->
                found.isPresent()
                    ? tools.removals().remove(found.get(), task(), containerName()).gone()
                    : CompletableFuture.completedFuture(null))
        .thenCompose(
            gone ->
                tools
                    .work()
                    .<Void>call(
                        () -> {
                          registry.removed(this, id);
                          return null;
                        }));
  }

  /**
   * Returns the id of the container that must be removed, if there is one. If the response to the
   * create call was lost, this searches the engine, because the container may exist anyway.
   */
  private CompletionStage<Optional<String>> onEngine() {
    return id == null && lifecycle.progress() != Progress.PULLING
        ? tools
            .inspections()
            .getRetryingServerErrors(
                "the search for container " + containerName(),
                () -> tools.onEngine().find(task()),
                () -> true)
        : CompletableFuture.completedFuture(Optional.ofNullable(id));
  }

  private String containerName() {
    return context == null ? ContainerNames.shown(name) : ContainerNames.of(context);
  }

  // --- Engine events ---

  /**
   * Handles the engine's event that the container's program has exited.
   *
   * <p>The engine answers an inspection only after it has cleaned up the container, which takes
   * seconds when many containers exit at once. To let the next task start sooner, the exit is
   * reported without an inspection where that is safe. The container is still inspected if it holds
   * a host port or fixed address that the next task may need, or if the reason for the exit is not
   * yet known.
   *
   * @param code the exit code, or null if the event did not include it
   */
  void died(@Nullable Integer code) {
    Ending ending = lifecycle.ending();
    boolean expected = ending == Ending.SIGNALLED || ending == Ending.EXITED;
    if (code == null || code == KILLED || details.exclusive() || !expected) {
      poll();
    } else if (lifecycle.exit()) {
      tools.cleanup().ended(task());
      hasEnded(new Exit(code, false, ""));
    }
  }

  /**
   * Inspects the container asynchronously and updates its exit and health status. Requests that
   * arrive during an inspection are combined into one further inspection.
   */
  void poll() {
    if (pendingInspections.getAndIncrement() == 0) {
      checkOnce();
    }
  }

  /**
   * Inspects the container once, and repeats the inspection if {@link #poll()} was called in the
   * meantime.
   */
  private void checkOnce() {
    int asked = pendingInspections.get();
    String sought = id;
    tools
        .inspections()
        .getRetryingServerErrors(
            "the inspection of container " + containerName(),
            this::checkNow,
            () -> !lifecycle.hasEnded())
        .whenComplete(
            (found, failure) -> {
              if (failure != null && EngineFailures.isNotFound(failure)) {
                // Use a worker thread, because this deletes files.
                tools.work().execute(() -> gone(sought));
              } else if (failure != null) {
                LOG.debug("the container of task={} could not be inspected", name, failure);
              }
              if (pendingInspections.addAndGet(-asked) > 0) {
                checkOnce();
              }
            });
  }

  private boolean checkNow() {
    poll(tools.onEngine().inspect(knownId()));
    return true;
  }

  private void poll(InspectContainerResponse found) {
    InspectContainerResponse.ContainerState state = found.getState();
    String status = Objects.requireNonNullElse(state.getStatus(), "");
    if (status.equals("exited") || status.equals("dead")) {
      if (lifecycle.hasEnded()) {
        return;
      }
      Exit exit = tools.ends().of(found, image);
      if (lifecycle.exit()) {
        tools.cleanup().ended(task());
        hasEnded(exit);
      }
    } else if (state.getHealth() != null) {
      health.found(state.getHealth());
    }
  }

  /**
   * Ends the task because another client of the engine has removed the task's container. The
   * container's real exit code is unknown in that case. Does nothing if the container had not
   * started yet, because starting the task then creates a new container.
   */
  void gone(@Nullable String which) {
    if (Objects.equals(which, id) && lifecycle.disappear()) {
      tools.cleanup().ended(task());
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
    // With Podman, the agent runs the checks itself. Podman needs systemd timers to run health
    // checks, and does not support a start interval.
    return DockerHealthChecks.isForEngine(check) && !tools.engine().isPodman()
        ? Optional.of(health.follow(listener))
        : Optional.empty();
  }

  // --- Probes, logs, commands and usage ---

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    if (!isRunning()) {
      return CompletableFuture.completedFuture(
          new ProbeResult(false, -1, "the task is not running"));
    }
    return tools
        .work()
        .callWithin(timeout, () -> probes.run(probe, timeout), () -> ProbeResult.late(timeout))
        .exceptionally(failure -> new ProbeResult(false, 1, EngineFailures.text(failure)));
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    LateReading reading = new LateReading();
    Callbacks.thenAccept(
        readable,
        container -> {
          if (container.isPresent()) {
            reading.begin(new ContainerLogReading(tools, logSource, options, sink));
          } else {
            sink.end();
          }
        });
    return reading;
  }

  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    return isRunning()
        ? EngineCommand.start(tools.engine(), tools.work(), knownId(), spec, streams)
        : Interaction.failed(EngineFailures.startFailed("task " + name + " is not running"));
  }

  @Override
  public Interaction attach(ExecStreams streams) {
    if (!isRunning()) {
      return Interaction.failed(EngineFailures.startFailed("task " + name + " is not running"));
    }
    return new EngineAttachment(
        tools.engine(),
        tools.work(),
        knownId(),
        details.terminal(),
        details.openStdin(),
        streams,
        exit());
  }

  @Override
  public CompletionStage<ProcessTable> processes(List<String> options) {
    return isRunning()
        ? tools.work().call(() -> tools.onEngine().processes(knownId(), options))
        : CompletableFuture.failedFuture(
            EngineFailures.startFailed("task " + name + " is not running"));
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    return isRunning()
        ? tools.work().call(() -> probes.connect(port, streams))
        : CompletableFuture.failedFuture(EngineFailures.startFailed("the task is not running"));
  }

  @Override
  public CompletionStage<Usage> usage() {
    ContainerMeter present = details.meter();
    if (present == null || lifecycle.hasEnded()) {
      return CompletableFuture.completedFuture(lastUsage.ofEnded());
    }
    return tools.work().call(() -> lastUsage.note(present.read(tools.engine())));
  }

  @Override
  public boolean countsConnections() {
    ContainerMeter present = details.meter();
    return present != null && present.countsConnections();
  }
}
