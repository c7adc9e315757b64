package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.NetworkSettings;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.ContainerAbilities.Obstacle;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.EndFacts;
import io.swarm4j.agent.internal.EndFacts.Watch;
import io.swarm4j.agent.internal.LastUsage;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineWatch;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerLogReading;
import io.swarm4j.docker.internal.container.ContainerMeter;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.EngineAttachment;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.docker.internal.container.EngineTask;
import io.swarm4j.docker.internal.container.StartHooks;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.docker.internal.server.ContainerLifecycle.Ending;
import io.swarm4j.docker.internal.server.ContainerLifecycle.Progress;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.ContainerHostName;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Times;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one task of a server in a container of its own. This class holds the container's id and its
 * {@link ContainerLifecycle}.
 *
 * <p>A running container is not polled. Its exit and health are learned from the engine's events,
 * and it is inspected again after every outage. Calls to the engine are retried during an outage,
 * so each step must tolerate that an unanswered call has already taken effect.
 */
final class DockerContainer extends EngineTask implements TaskLease.Holder {
  private static final Logger LOG = LoggerFactory.getLogger(DockerContainer.class);
  private static final int MAX_RECREATIONS = 2;
  private static final long WRITER_POLL_MILLIS = 500;

  /**
   * The longest expected time between the exit and the start that {@code docker restart} causes.
   */
  private static final Duration RESTART_GAP = Duration.ofSeconds(1);

  private static final Duration HEALTH_POLL = Duration.ofSeconds(2);

  private final ServerTools server;
  private final ManagedContainers registry;
  private final ContainerLifecycle lifecycle;
  private final ContainerGuard guard;
  private final ContainerFence fence;
  private final TaskVolumes volumes;
  private final StartLock startLock = new StartLock();
  private final boolean ranOnThisKernel;
  private final @Nullable TaskContext context;
  private final AtomicInteger pendingInspections = new AtomicInteger();
  private final EngineHealth health = new EngineHealth();
  private final StopWitness witness = new StopWitness(tools.engine());

  /** Whether only the engine can report the task's end, because it must unmount a disk first. */
  private volatile boolean awaitsUnmount;

  private final AtomicBoolean awaitsHealth = new AtomicBoolean();
  private volatile @Nullable String id;
  private volatile @Nullable AutoCloseable pull;
  private volatile Consumer<Reason> progress = _ -> {};
  private volatile Supplier<CompletionStage<Void>> volumeCheck =
      () -> CompletableFuture.completedFuture(null);
  private volatile @Nullable TaskContext resumed;
  private volatile @Nullable VolumeSharing sharing;

  /** The inspection at the adoption, or null for a container that this process has created. */
  private final @Nullable InspectContainerResponse adopted;

  private volatile EndFacts endFacts = EndFacts.NONE;
  private volatile boolean killed;
  private volatile boolean mayBeRestarting;
  private volatile boolean endRecorded;
  private volatile RestartCondition restarts = RestartCondition.ANY;
  private volatile Details details = Details.UNKNOWN;

  /**
   * The results of the inspection that follows the start.
   *
   * @param exclusive whether the container holds a host port, a fixed address or a writable mount,
   *     which the next task or the caller of a wait may need
   */
  private record Details(
      @Nullable ContainerSockets sockets,
      long pid,
      boolean terminal,
      boolean openStdin,
      boolean exclusive,
      String stopSignal,
      @Nullable ContainerMeter meter) {
    static final Details UNKNOWN = new Details(null, 0, false, false, true, "", null);
  }

  /**
   * Gives a log reader access to this container. The engine may end a log stream while the
   * container still runs, so the reader must check the container's state.
   */
  private final ContainerLogReading.Source logSource =
      new ContainerLogReading.Source() {
        @Override
        public String id() {
          return containerId();
        }

        @Override
        public CompletionStage<Boolean> runs() {
          return lifecycle.hasEnded()
              ? CompletableFuture.completedFuture(false)
              : transfers
                  .whenIdle()
                  .thenCompose(_ ->
                      server
                          .inspections()
                          .getRetryingServerErrors(
                              "the inspection of container " + containerName(),
                              () -> EngineContainers.runs(tools.onEngine().inspect(containerId())),
                              () -> !lifecycle.hasEnded()));
        }
      };

  /** Creates the object for a new task, whose container does not exist yet. */
  DockerContainer(TaskContext context, ServerTools server, ManagedContainers registry) {
    super(context.task().id(), context.name(), server.common());
    this.server = server;
    this.registry = registry;
    this.volumes = new TaskVolumes(server);
    this.context = context;
    this.adopted = null;
    this.lifecycle = new ContainerLifecycle(Progress.PULLING);
    this.fence =
        new ContainerFence(
            tools,
            new LeaseGuard(name, tools.urgent()),
            FenceLabels.isSingleWriter(context.service()),
            false);
    this.guard = new ContainerGuard(task(), server, lifecycle, fence::isGuarded);
    this.ranOnThisKernel = false;
    exit().whenComplete((_, failure) -> forgetFilesIf(failure != null && id != null));
    Callbacks.whenComplete(exit(), (_, _) -> releaseStartLock());
    closeRouteAtExit();
  }

  /** Adopts a running or exited container from a previous run of the node. */
  DockerContainer(
      TaskId task, InspectContainerResponse found, ServerTools server, ManagedContainers registry) {
    super(task, found.getName(), server.common());
    this.server = server;
    this.registry = registry;
    this.volumes = new TaskVolumes(server);
    this.context = null;
    this.adopted = found;
    this.lifecycle = new ContainerLifecycle(Progress.STARTED);
    this.fence = ContainerFence.ofAdopted(tools, new LeaseGuard(name, tools.urgent()), found);
    this.guard = new ContainerGuard(task, server, lifecycle, fence::isGuarded);
    this.ranOnThisKernel = fence.hasFormerGuard(found.getId());
    guard.adopted(found);
    this.id = found.getId();
    openLog();
    closeRouteAtExit();
    Map<String, String> labels = found.getConfig().getLabels();
    resume(
        status(found, List.of())
            .withPayloads(ContainerLabels.payloads(labels == null ? Map.of() : labels)));
    if (guard.isPausedByNode()) {
      pause.adopt();
    }
    poll(found);
  }

  /**
   * Deletes the task's secret and config files if {@code neverStarts} is true. A task whose
   * container will never start stays in the task history, but has no further use for these files.
   */
  private void forgetFilesIf(boolean neverStarts) {
    if (neverStarts) {
      tools.work().execute(() -> server.cleanup().ended(task()));
    }
  }

  private TaskContext requireContext() {
    return Objects.requireNonNull(
        context, "an adopted container has no task context and cannot be prepared or started");
  }

  @Override
  protected String containerId() {
    return Objects.requireNonNull(id, "the container has not been created yet");
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  @Override
  public void runUnder(TaskLease lease) {
    LeaseGuard leaseGuard = fence.guard();
    boolean isFirstLease = context == null && !leaseGuard.hasLease();
    leaseGuard.runUnder(lease);
    leaseGuard.killed().thenRun(this::killedByGuard);
    if (isFirstLease) {
      start()
          .thenAcceptAsync(
              status -> {
                // An adopted container does not show whether it is a single writer.
                awaitsUnmount = true;
                fence.arm(status.id());
                fence.started(status.id(), status.pid());
                exit()
                    .thenRun(
                        leaseGuard::retire); // The task may have ended before the guard was armed.
                awaitsUnmount = fence.mayMountDisk(status.id());
              },
              tools.urgent());
    }
  }

  @Override
  public boolean isFenced() {
    return fence.adopted();
  }

  @Override
  public boolean ranOnThisKernel() {
    return ranOnThisKernel;
  }

  /** Reports an end that the engine has shown, once the kernel agrees. */
  private void ended(Exit exit, boolean deletesFiles) {
    fence.confirmEnd(
        containerId(),
        () -> {
          if (deletesFiles) {
            server.cleanup().ended(task());
            keepStopUntilRecorded();
          }
          hasEnded(exit);
        });
  }

  /** Leaves a note for the node's next process, which could take the exit for the task's result. */
  private void keepStopUntilRecorded() {
    synchronized (witness) {
      if (!endRecorded) {
        guard.keepStop();
      }
    }
  }

  @Override
  public EndFacts endFacts() {
    return endFacts;
  }

  /** Ends the task without the engine, because the kernel shows that its processes are gone. */
  private void killedByGuard() {
    if (!awaitsUnmount && lifecycle.exit()) {
      server.cleanup().ended(task());
      hasEnded(new Exit(KILLED, false, "the lease of its node has expired"));
    }
  }

  // --- Lifecycle steps ---

  @Override
  protected void prepareNow() throws InterruptedException {
    TaskContext task = requireContext();
    obtainImage(task);
    // The engine mounts a container's volumes when it creates the container. Storage with a single
    // writer may still be mounted on another node, so such a container is created at its start.
    if (!fence.required()
        && !TaskWaits.isWaitingForStorage(task.task())
        && server
            .retrying()
            .getRetryingServerErrors(
                () -> volumes.allowsEarlyCreation(writer()), () -> !lifecycle.isAbandoned())) {
      create(task);
    }
  }

  private void obtainImage(TaskContext task) throws InterruptedException {
    image = server.retrying().get(() -> ensureImage(task), () -> !lifecycle.isAbandoned());
    pull = null;
    writer().requireNoCopiedData();
    awaitPredecessors(() -> registry.gate().formerWriter(task), "writes to its volume");
    awaitPredecessors(() -> formerHolder(task), "holds its network");
  }

  private void create(TaskContext task) throws InterruptedException {
    if (lifecycle.isAbandoned()) {
      // Skips creating the container, because the task has been stopped and no caller is waiting
      // for it.
      return;
    }
    lifecycle.creating();
    try {
      String made =
          server
              .retrying()
              .get(
                  () -> {
                    awaitVolumes();
                    fence.requireStorage(task);
                    String hostname = ContainerHostName.of(task.hostname(), false);
                    volumes.requireInherited(task);
                    UnnamedVolumes.Plan plan = volumes.plan(writer());
                    String created =
                        server
                            .owned()
                            .create(tools.hostNames().choose(task, hostname), plan.mounts());
                    server.unnamed().created(created, plan);
                    return created;
                  },
                  () -> !lifecycle.isAbandoned() && !fence.guard().hasExpired());
      id = made;
      registry.created(made, this);
    } catch (RuntimeException failure) {
      server.startFailures().failed(task.task().serviceId(), failure);
      throw failure;
    } finally {
      if (id == null || lifecycle.isAbandoned()) {
        server.cleanup().ended(task());
      }
    }
  }

  /**
   * Returns a task whose container keeps the given task from its overlay networks. The node has
   * adopted that container without getting an assignment for it, as after a restore, and removes
   * it.
   */
  private Optional<TaskId> formerHolder(TaskContext task) {
    KernelNetworking kernel = server.kernel();
    if (kernel == null || NetworkLookup.ofNode(task.task(), task.service()) != null) {
      return Optional.empty();
    }
    return registry.byId().values().stream()
        .filter(other ->
            other.adopted != null
                && other.resumed == null
                && kernel.isBlockedBy(task, endpoints(other.adopted)))
        .map(DockerContainer::task)
        .findFirst();
  }

  private static Map<String, ContainerNetwork> endpoints(InspectContainerResponse found) {
    NetworkSettings settings = found.getNetworkSettings();
    return settings == null || settings.getNetworks() == null ? Map.of() : settings.getNetworks();
  }

  /** Blocks while a container that should no longer run stands in the task's way. */
  private void awaitPredecessors(Supplier<Optional<TaskId>> search, String obstacle)
      throws InterruptedException {
    for (boolean first = true; !lifecycle.isAbandoned(); first = false) {
      Optional<TaskId> former =
          server.retrying().getRetryingServerErrors(search, () -> !lifecycle.isAbandoned());
      if (former.isEmpty()) {
        return;
      } else if (first) {
        LOG.info(
            "task={} waits, because the container of task {} still {}; run swarm4j doctor if this lasts",
            name,
            former.get(),
            obstacle);
        progress.accept(new Reason.AwaitingPredecessor(former.get()));
      }
      Times.sleep(WRITER_POLL_MILLIS);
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
  protected ContainerStatus startNow() throws InterruptedException {
    try {
      if (id == null) {
        create(requireContext());
      }
      return startCreated();
    } finally {
      releaseStartLock();
    }
  }

  /** Lets other tasks check this task's data again, because this task has started or never will. */
  void releaseStartLock() {
    startLock.close();
  }

  private ContainerStatus startCreated() throws InterruptedException {
    try {
      return startContainer();
    } catch (RuntimeException failure) {
      // The failure ends the task, so a fenced container must be gone before it is reported.
      fence.guard().finish();
      throw failure;
    }
  }

  private ContainerStatus startContainer() throws InterruptedException {
    awaitsUnmount = fence.required() && fence.mayMountDisk(containerId());
    fence.arm(containerId());
    InspectContainerResponse found;
    try {
      RuntimeException refusal = server.retrying().get(this::startOnce).orElse(null);
      for (int i = 0;
          i < MAX_RECREATIONS && refusal != null && EngineFailures.isRemoved(refusal);
          i++) {
        recreate(refusal);
        refusal = server.retrying().get(this::startOnce).orElse(null);
      }
      lifecycle.started();
      found = inspected();
      if (refusal != null && isCreatedOnly(found)) {
        throw refusal;
      }
      openLog();
    } catch (RuntimeException failure) {
      server.startFailures().failed(requireContext().task().serviceId(), failure);
      throw startFailed(failure);
    }
    server.startFailures().reset();
    guard.started(found);
    tools.hostNames().watch(requireContext(), hostnameOf(found), exit());
    Integer pid = found.getState().getPid();
    if (pid != null && pid > 0) {
      try {
        fence.started(containerId(), pid);
      } catch (TaskFailure unguarded) {
        server.retrying().get(() -> tools.onEngine().remove(containerId()));
        throw unguarded;
      }
      TaskContext task = requireContext();
      if (task.service().task().container().effectiveEngine().networkMode() == null
          && NetworkLookup.ofNode(
                  task.task(),
                  task.service()) // Skips a predefined network such as "host", which belongs to the
              // node and must never be
              // reconfigured.
              == null) {
        // A task that fails here is never stopped by the agent, although its container runs.
        try {
          server.networking().started(task, pid);
        } catch (RuntimeException failure) {
          forceToEnd();
          throw failure;
        }
      }
    }
    openRoute(found);
    endWithNetwork(requireContext(), found);
    runHooks();
    if (requireContext().service().mode().isJob()) {
      LastUsage.follow(this, loop(), () -> !lifecycle.hasEnded());
    }
    return status(found, requireContext().service().task().container().exposedPorts());
  }

  /** Runs the commands of {@code post_start}, and kills the container if one of them fails. */
  private void runHooks() throws InterruptedException {
    try {
      new StartHooks(tools, containerId(), () -> isWanted() && !lifecycle.isAbandoned())
          .run(requireContext().service().task().container().effectiveEngine().postStart());
    } catch (RuntimeException failure) {
      forceToEnd(); // The agent never stops a task whose start has failed.
      throw failure;
    }
  }

  /**
   * Ends a task when the container whose network it uses has ended, because that network is then
   * dead. This is done only if the restart policy gives the task a successor.
   */
  private void endWithNetwork(TaskContext task, InspectContainerResponse found) {
    String id = EngineContainers.sharedNetwork(found);
    DockerContainer owner = id == null ? null : registry.find(id);
    if (owner != null
        && task.service().task().effectiveRestart().condition() != RestartCondition.NONE) {
      Callbacks.thenRun(
          owner.exit(),
          () -> {
            if (isWanted() && registry.isOpen() && !lifecycle.hasEnded()) {
              LOG.info(
                  "task={} is killed, because the container whose network it uses has ended", name);
              forceToEnd();
            }
          });
    }
  }

  private void openRoute(InspectContainerResponse found) throws InterruptedException {
    RoutesToContainers routes = server.networks().routes();
    if (routes == null) {
      return;
    }
    try {
      server
          .retrying()
          .get(() -> {
            routes.started(requireContext(), found);
            return true;
          });
    } catch (RuntimeException failure) {
      forceToEnd(); // The agent never stops a task whose start has failed.
      throw failure;
    }
  }

  private void closeRouteAtExit() {
    RoutesToContainers routes = server.networks().routes();
    if (routes != null) {
      Callbacks.whenComplete(exit(), (_, _) -> routes.ended(task()));
    }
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
    registry.forget(containerId());
    obtainImage(requireContext());
    create(requireContext()); // Also removes any leftover container of that name.
    fence.arm(containerId());
  }

  /**
   * Starts the container, unless an earlier attempt has already started it. A task runs only once,
   * so a retry must not restart a container that has exited in the meantime.
   *
   * @return the engine's error, if it returned one. The container may be running despite the error
   */
  private Optional<RuntimeException> startOnce() {
    if (lifecycle.progress() == Progress.STARTING
        && !isCreatedOnly(tools.onEngine().inspect(containerId()))) {
      return Optional.empty();
    }
    if (fence.guard().hasExpired()) {
      // The removal keeps an unanswered call from starting the container later.
      tools.onEngine().remove(containerId());
      throw EngineFailures.startFailed("the lease of the task expired before its start");
    }
    lifecycle.starting();
    try {
      tools.onEngine().start(containerId());
      return Optional.empty();
    } catch (RuntimeException refusal) {
      if (EngineFailures.isOutage(refusal)) {
        throw refusal;
      }
      return Optional.of(refusal);
    }
  }

  private static String hostnameOf(InspectContainerResponse found) {
    return Objects.requireNonNullElse(found.getConfig().getHostName(), "");
  }

  private static boolean isCreatedOnly(InspectContainerResponse found) {
    return "created".equals(found.getState().getStatus());
  }

  private InspectContainerResponse inspected() throws InterruptedException {
    return server
        .retrying()
        .getRetryingServerErrors(
            () -> tools.onEngine().inspect(containerId()), () -> !lifecycle.hasEnded());
  }

  private ContainerStatus status(InspectContainerResponse found, List<Integer> declared) {
    TreeSet<Integer> ports = new TreeSet<>(declared);
    ExposedPort[] exposed = found.getConfig().getExposedPorts();
    if (exposed != null) {
      for (ExposedPort port : exposed) {
        ports.add(port.getPort());
      }
    }
    Ip address = tools.onEngine().address(tools.onEngine().networkOwner(found));
    Integer pid = found.getState().getPid();
    boolean ownStack = !"host".equals(found.getHostConfig().getNetworkMode());
    ContainerMeter meter =
        new ContainerMeter(
            Path.of("/"),
            found.getId(),
            pid == null ? 0 : pid,
            ownStack && server.kernel() != null);
    boolean onOverlay =
        context != null
            && context.task().attachments().stream()
                .anyMatch(each -> each.address().equals(address));
    details =
        new Details(
            address == null ? null : new ContainerSockets(server, task(), address, onOverlay),
            pid == null ? 0 : pid,
            Boolean.TRUE.equals(found.getConfig().getTty()),
            Boolean.TRUE.equals(found.getConfig().getStdinOpen()),
            EngineContainers.isExclusive(found)
                || Objects.requireNonNullElse(
                        found.getMounts(), List.<InspectContainerResponse.Mount>of())
                    .stream()
                    .anyMatch(mount -> Boolean.TRUE.equals(mount.getRW())),
            stopSignalOf(found),
            meter);
    RoutesToContainers routes = server.networks().routes();
    boolean attached = context == null || onOverlay || (routes != null && routes.servesBalancer());
    return new ContainerStatus(
            found.getId(),
            pid == null ? 0 : pid,
            null,
            List.copyOf(ports),
            attached ? null : address)
        .withLocalVolumes(volumes.localVolumes(found, fence));
  }

  private String stopSignalOf(InspectContainerResponse found) {
    String wanted = context == null ? null : context.service().task().container().stopSignal();
    return wanted == null ? stopSignal(found) : wanted;
  }

  /** Returns the grace period of a container, for which docker-java has no field. */
  private static Duration stopTimeout(InspectContainerResponse found) {
    return found.getRawValues().get("Config") instanceof Map<?, ?> config
            && config.get("StopTimeout") instanceof Number seconds
        ? Duration.ofSeconds(seconds.longValue())
        : ContainerSpec.DEFAULT_STOP_GRACE;
  }

  @Override
  protected void askToEnd() {
    lifecycle.signal();
    // Many programs take a second signal as the order to exit at once.
    if (!guard.wasSignalled()) {
      send(details.stopSignal());
    }
  }

  @Override
  protected void forceToEnd() {
    killed = true;
    send("SIGKILL");
  }

  /**
   * Checks whether the container should not be running, because it was killed or its task has
   * ended.
   */
  boolean isOver() {
    return killed || lifecycle.hasEnded();
  }

  /** Checks whether the container may have a process on this machine. */
  boolean mayRun() {
    return !lifecycle.hasEnded()
        && (details.pid() > 0
            ? ProcessHandle.of(details.pid()).isPresent()
            : lifecycle.progress() == Progress.STARTING
                || lifecycle.progress() == Progress.STARTED);
  }

  @Override
  public CompletableFuture<String> defect() {
    return guard.defect();
  }

  @Override
  public boolean wasStartedAgain() {
    return guard.wasStartedAgain();
  }

  @Override
  public void onPause(Consumer<Boolean> listener) {
    guard.onPause(listener);
  }

  @Override
  protected void notePause(boolean paused) {
    guard.pausedByNode(paused);
  }

  /** Checks whether the node has paused the container, or is transferring its files. */
  boolean isInTransfer() {
    return pause.isOwn() || transfers.isBusy();
  }

  @Override
  protected boolean isSingleWriter() {
    return fence.required() || fence.adopted();
  }

  @Override
  public void restartsOn(RestartCondition condition) {
    restarts = condition;
  }

  @Override
  public void resume(TaskContext task) {
    resumed = task;
    endWithNetwork(task, Objects.requireNonNull(adopted));
    tools.hostNames().watch(task, hostnameOf(Objects.requireNonNull(adopted)), exit());
    // This keeps the volumes that an earlier version has given the container, even if it has
    // exited.
    var _ =
        server
            .inspections()
            .getRetryingServerErrors(
                "the search for the volumes of " + containerName(),
                () -> volumes.plan(writer()),
                () -> true);
  }

  @Override
  public boolean isDetached() {
    return registry.isDetached();
  }

  @Override
  public void endRecorded() {
    if (!endRecorded) {
      endRecorded = true;
      tools
          .work()
          .execute(() -> {
            synchronized (witness) {
              if (lifecycle.hasEnded() && guard.isStopping()) {
                server.files().delete(task());
              }
            }
          });
    }
  }

  private void send(String signal) {
    server
        .signals()
        .getRetryingServerErrors(
            "the delivery of " + signal + " to " + containerName(),
            () -> {
              // Record the usage first, because the kernel discards it when the container exits.
              Optional.ofNullable(details.meter())
                  .flatMap(ContainerMeter::fromFiles)
                  .ifPresent(lastUsage::note);
              guard.stopping();
              prepareToStop(signal);
              tools.onEngine().kill(containerId(), signal);
              guard.signalled();
              return true;
            },
            () -> !lifecycle.hasEnded())
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.debug("task={} could not be sent {}", name, signal, failure);
            poll();
          }
        });
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return onWorker(() -> server.owned().replaceFiles(task(), containerId(), files));
  }

  @Override
  public CompletionStage<Void> signal(String signal) {
    return onWorker(
        () -> server.retrying().get(() -> tools.onEngine().kill(containerId(), "SIG" + signal)));
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    transfers.abort();
    return onEngine()
        .thenCompose(found ->
            found.isPresent() && !(endRecorded && registry.keepsEnded())
                ? server
                    .removals()
                    .remove(found.get(), task(), containerName())
                    .gone()
                    .thenCompose(_ -> onWorker(() -> fence.removed(found.get())))
                : CompletableFuture.completedFuture(null))
        .thenCompose(_ -> onWorker(() -> registry.removed(this, id)));
  }

  /**
   * Returns the id of the container that must be removed, if there is one. If the response to the
   * create call was lost, this searches the engine, because the container may exist anyway.
   */
  private CompletionStage<Optional<String>> onEngine() {
    return id == null && lifecycle.progress() != Progress.PULLING
        ? server
            .inspections()
            .getRetryingServerErrors(
                "the search for container " + containerName(),
                () -> server.owned().find(task()),
                () -> true)
        : CompletableFuture.completedFuture(Optional.ofNullable(id));
  }

  private String containerName() {
    return context == null ? ContainerNames.shown(name) : ContainerNames.of(context);
  }

  // --- Engine events ---

  void onEngineEvent(String which, Event event) {
    switch (Objects.requireNonNullElse(event.getAction(), "")) {
      case "destroy" -> gone(which);
      case "die" -> died(EngineWatch.exitCode(event));
      case "kill" -> {
        if (isWanted()) {
          witness.signalled(event);
        }
        mayBeRestarting = isWanted() && !isAlwaysRestarted();
      }
      case "stop" -> witness.stopped();
      case "start" -> {
        if (witness.sawExit() || lifecycle.hasEnded()) { // Otherwise this runtime has started it.
          poll();
        }
      }
      default -> poll();
    }
  }

  /** Checks whether the container has neither ended nor been told to stop. */
  boolean isWanted() {
    return !killed && lifecycle.ending() == Ending.NONE;
  }

  private boolean isAlwaysRestarted() {
    return context != null
        && !context.service().mode().isJob()
        && context.service().task().effectiveRestart().condition() == RestartCondition.ANY;
  }

  /**
   * Handles the engine's event that the container's program has exited.
   *
   * <p>The engine answers an inspection only after it has cleaned up the container, which takes
   * seconds when many containers exit at once. To let the next task start sooner, the exit is
   * reported without an inspection where that is safe. The container is still inspected if it holds
   * something that others may need, or if the reason for the exit is not yet known.
   *
   * @param code the exit code, or null if the event did not include it
   */
  private void died(@Nullable Integer code) {
    witness.exited();
    Ending ending = lifecycle.ending();
    boolean expected = ending == Ending.SIGNALLED || ending == Ending.EXITED;
    if (code == null || code == KILLED || details.exclusive() || !expected) {
      poll();
    } else if (lifecycle.exit()) {
      ended(new Exit(code, false, ""), true);
    }
  }

  /**
   * Inspects the container asynchronously and updates its exit and health status. Requests that
   * arrive during an inspection are combined into one further inspection.
   */
  void poll() {
    if (pendingInspections.getAndIncrement() == 0) {
      Callbacks.thenRun(transfers.whenIdle(), this::checkOnce);
    }
  }

  /**
   * Inspects the container once, and repeats the inspection if {@link #poll()} was called in the
   * meantime.
   */
  private void checkOnce() {
    int asked = pendingInspections.get();
    String sought = id;
    server
        .inspections()
        .getRetryingServerErrors(
            "the inspection of container " + containerName(),
            this::checkNow,
            () -> !lifecycle.hasEnded())
        .whenComplete((_, failure) -> {
          if (failure != null && EngineFailures.isNotFound(failure)) {
            // Use a worker thread, because this deletes files.
            tools.work().execute(() -> gone(sought));
          } else if (failure != null) {
            LOG.debug("the container of task={} could not be inspected", name, failure);
          }
          if (pendingInspections.addAndGet(-asked) > 0) {
            Callbacks.thenRun(transfers.whenIdle(), this::checkOnce);
          }
        });
  }

  private boolean checkNow() {
    if (isWanted()) {
      witness.requireEngine();
    }
    poll(tools.onEngine().inspect(containerId()));
    return true;
  }

  private void poll(InspectContainerResponse found) {
    guard.check(found);
    if (Boolean.TRUE.equals(found.getState().getPaused()) && pause.isOverdue() && isWanted()) {
      var _ = resume();
    }
    InspectContainerResponse.ContainerState state = found.getState();
    String status = Objects.requireNonNullElse(state.getStatus(), "");
    if (status.equals("exited") || status.equals("dead")) {
      if (lifecycle.hasEnded()) {
        return;
      }
      if (mayBeRestarting) {
        // Another client has signalled the container. If that was docker restart, the exit must not
        // count as the task's result, for which the restart policy might allow no replacement.
        loop()
            .schedule(
                RESTART_GAP,
                () -> {
                  mayBeRestarting = false;
                  poll();
                });
        return;
      }
      Exit exit = exitOf(found);
      Watch watch =
          adopted == null || EngineContainers.runs(adopted)
              ? Watch.LIVE
              : !guard.isStopping() && witness.recall(found, stopTimeout(found))
                  ? Watch.RECALLED
                  : Watch.NONE;
      EndFacts facts =
          guard.isStopping() || !isWanted()
              ? new EndFacts(EndFacts.Stop.BY_NODE, false, 0)
              : witness.facts(found, exit.code(), stopSignalOf(found), stopTimeout(found));
      if (lifecycle.exit()) {
        endFacts = facts.with(watch);
        ended(exit, !mayBeStartedAgain(exit));
      }
    } else if (state.getHealth() != null
        && status.equals("running")
        && !health.accept(found)
        && awaitsHealth.compareAndSet(false, true)) {
      // The engine sends no event if a container that it shows as unhealthy really becomes so.
      loop()
          .schedule(
              HEALTH_POLL,
              () -> {
                awaitsHealth.set(false);
                poll();
              });
    }
  }

  /**
   * Checks whether another client has stopped a task that gets no successor. The task's files then
   * stay until the container is removed, because {@code docker start} would fail without them.
   */
  private boolean mayBeStartedAgain(Exit exit) {
    return witness.sawSignal()
        && endFacts.stop() != EndFacts.Stop.BY_ENGINE
        && (restarts == RestartCondition.NONE
            || (restarts == RestartCondition.ON_FAILURE && exit.code() == 0));
  }

  /**
   * Ends the task because another client of the engine has removed the task's container. The
   * container's real exit code is unknown in that case. Does nothing if the container had not
   * started yet, because starting the task then creates a new container.
   */
  private void gone(@Nullable String which) {
    if (Objects.equals(which, id) && lifecycle.disappear()) {
      ended(new Exit(KILLED, false, "the container was removed from the engine"), true);
    }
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
  public Interaction attach(ExecStreams streams) {
    if (!isRunning()) {
      return Interaction.failed(notRunning());
    }
    return new EngineAttachment(
        tools.engine(),
        tools.work(),
        containerId(),
        details.terminal(),
        details.openStdin(),
        streams,
        exit());
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    // The socket is opened in the network namespace of its thread, which must be a platform thread.
    return isRunning()
        ? tools.urgent().call(() -> sockets().connect(port, streams))
        : CompletableFuture.failedFuture(notRunning());
  }

  @Override
  protected ProbeResult runProbe(Probe probe, Duration timeout) throws Exception {
    TaskContext task = context == null ? resumed : context;
    switch (probe) {
      case Probe.Http http -> {
        return sockets().probe(http, timeout);
      }
      case Probe.Tcp tcp -> {
        return sockets().probe(tcp, timeout);
      }
      case Probe.Callback named when task != null -> {
        HealthCallback callback = server.callbacks().get(named.name());
        if (callback != null) {
          boolean healthy = callback.isHealthy(task);
          return new ProbeResult(healthy, healthy ? 0 : 1, "callback " + named.name());
        }
      }
      case Probe.Disabled _, Probe.Exec _, Probe.Shell _, Probe.Callback _ -> {}
    }
    return super.runProbe(probe, timeout);
  }

  boolean hasAddress() {
    return details.sockets() != null;
  }

  private ContainerSockets sockets() {
    return Optional.ofNullable(details.sockets()).orElseThrow(() -> unreachable());
  }

  @Override
  protected ContainerLogReading newLogReading(LogOptions options, LogSink sink) {
    return new ContainerLogReading(tools, logSource, options, sink);
  }

  @Override
  protected @Nullable ContainerMeter meter() {
    return lifecycle.hasEnded() ? null : details.meter();
  }

  @Override
  public boolean countsConnections() {
    ContainerMeter present = details.meter();
    return present != null && present.countsConnections();
  }

  @Override
  public void createVolumesAfter(Supplier<CompletionStage<Void>> check) {
    volumeCheck = check;
  }

  @Override
  public void share(VolumeSharing latest) {
    sharing = latest;
  }

  private VolumeSharing sharingOf(TaskContext task) {
    return Objects.requireNonNullElseGet(sharing, () -> VolumeSharing.of(task.service()));
  }

  private TaskContext assigned() {
    return Objects.requireNonNull(context == null ? resumed : context, "the task is not assigned");
  }

  /** Describes the task, if it has been assigned and has its image. This method may block. */
  Optional<VolumeWriter> asWriter() {
    return (adopted == null ? image : resumed) == null ? Optional.empty() : Optional.of(writer());
  }

  private VolumeWriter writer() {
    TaskContext task = assigned();
    if (image == null && adopted != null) {
      // The container's own configuration lacks the image's command if the spec has arguments.
      image = tools.images().find(adopted.getImageId()).orElse(null);
    }
    InspectImageResponse found = image;
    if (found == null) {
      InspectContainerResponse container =
          Objects.requireNonNull(adopted, "the task is not prepared");
      return new VolumeWriter(task, sharingOf(task), container.getImageId(), container.getConfig());
    }
    return new VolumeWriter(
        task,
        sharingOf(task),
        String.valueOf(found.getId()),
        Objects.requireNonNullElseGet(found.getConfig(), ContainerConfig::new));
  }

  /** Checks, without blocking, that a prepared task has neither a mount nor an image's volume. */
  private boolean hasNoStorage() {
    return adopted == null
        && assigned().service().task().container().mounts().isEmpty()
        && writer().declared().isEmpty();
  }

  @Override
  public CompletionStage<Location> locate(String source) {
    return tools.work().call(() -> volumes.locate(assigned(), source));
  }

  @Override
  public CompletionStage<DataUse> dataUse() {
    return hasNoStorage()
        ? CompletableFuture.completedFuture(DataUse.NONE)
        : tools.work().call(() -> volumes.dataUse(writer(), adopted));
  }

  @Override
  public CompletionStage<Optional<Obstacle>> obstacleToStart() {
    return hasNoStorage()
        ? CompletableFuture.completedFuture(Optional.empty())
        : tools.work().call(this::findObstacle);
  }

  private Optional<Obstacle> findObstacle() {
    Optional<Obstacle> obstacle;
    try {
      VolumeWriter writer = writer();
      obstacle = registry.gate().obstacle(writer, volumes.plan(writer).kept(), startLock);
    } catch (RuntimeException failure) {
      obstacle =
          Optional.of(
              new Obstacle(
                  null,
                  "its data may have another writer, because the engine does not list its containers or volumes ("
                      + EngineFailures.text(failure)
                      + "); the task starts when the engine answers"));
    }
    if (obstacle.isPresent()) {
      startLock.release();
    }
    return obstacle;
  }

  /** Blocks until the container may be created, because the engine then creates missing volumes. */
  private void awaitVolumes() {
    try {
      volumeCheck.get().toCompletableFuture().get();
    } catch (CancellationException | ExecutionException stopped) {
      throw new TaskFailure(
          new Reason.Stopped("never started"),
          "the task was stopped while it waited for a volume",
          stopped);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new TaskFailure(
          new Reason.Stopped("interrupted"), "the wait for a volume was interrupted", stop);
    }
  }

  @Override
  public boolean isLasting() {
    return true;
  }

  @Override
  public boolean hasLeaseGuard() {
    return true;
  }

  @Override
  public boolean keepsVolumeData() {
    return true;
  }
}
