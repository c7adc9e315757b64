package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.OpenContainers;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks as containers on a Docker Engine, or on Podman through its Docker-compatible API.
 *
 * <pre>{@code
 * Swarm swarm =
 *     Swarm.builder()
 *         .runtime("w1", (node, time, loop) -> DockerRuntime.builder(time, node.name()).build())
 *         .start();
 * }</pre>
 *
 * <p>The engine runs command health checks, enforces resource limits and stores the logs. The
 * runtime learns of container exits from a single event stream instead of polling each container.
 * While the engine is restarting, hung or unreachable, the runtime reports an {@link #outage()}.
 * Operations that were in progress continue when the engine is back.
 *
 * <p>{@link #close()} removes all containers of this runtime. {@link #detach()} leaves them
 * running, so that the next runtime with the same owner can adopt them.
 *
 * <p>This class is thread-safe. It owns the connection to the engine and an object for each of its
 * containers. Lifecycle steps are ordered on the runtime's own loop, and calls to the engine run on
 * worker threads. See {@code docs/containers.md} in the manual.
 */
public final class DockerRuntime implements Runtime {
  private static final Logger LOG = LoggerFactory.getLogger(DockerRuntime.class);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);
  private static final Duration DISK_CHECK = Duration.ofSeconds(15);

  /**
   * The maximum number of concurrent engine calls of each kind. Signals, inspections and removals
   * have separate queues.
   */
  private static final int MAX_CALLS = 32;

  private final String owner;
  private final EngineConnection engine;
  private final EngineImages images;
  private final Time time;
  private final PulledImages pulled;
  private final @Nullable ImageCollector collector;
  private final ContainerNetworking networking;
  private final TaskCleanup cleanup;
  private final AdmissionPolicy admission;
  private final EngineDescription description;
  private final StartFailures startFailures = new StartFailures();
  private final Loop loop;
  private final BlockingWork work;
  private final EngineWatch watch;
  private final RetryQueue signals;
  private final RetryQueue inspections;
  private final RetryQueue removalCalls;
  private final ContainerRemovals removals;
  private final ContainerTools tools;
  private final Registry registry = new Registry();
  private final Map<String, DockerContainer> byId = new ConcurrentHashMap<>();
  private final Map<TaskId, StandaloneContainer> guests = new ConcurrentHashMap<>();
  private final OpenContainers<DockerContainer> containers =
      new OpenContainers<>("the Docker runtime");

  private final AtomicBoolean collecting = new AtomicBoolean();

  private volatile boolean recoveryBegun;
  private volatile boolean recovering;
  private volatile boolean released;

  private DockerRuntime(Builder builder, EngineConnection engine) {
    this.owner = builder.owner;
    this.engine = engine;
    this.description = new EngineDescription(engine);
    this.time = builder.time;
    this.pulled = new PulledImages(builder.imageRecord);
    this.images =
        new EngineImages(
            engine,
            builder.time,
            builder.pull,
            builder.credentials,
            pulled,
            () -> description.latest().hostname());
    TaskFiles files = new TaskFiles(engine.address(), description.identity(), owner);
    this.networking = builder.networking.apply(engine);
    this.cleanup = new TaskCleanup(files, networking);
    this.admission = builder.admission;
    LogRotation rotation = builder.logRotation;
    EngineContainers onEngine =
        new EngineContainers(
            owner,
            engine,
            files,
            networking,
            description::settings,
            () -> logDriver(rotation),
            builder.socket);
    this.collector =
        builder.imageLimits == null
            ? null
            : new ImageCollector(
                engine,
                images,
                pulled,
                builder.imageLimits,
                new ImageDisk(engine, description),
                new ImageCollector.TaskContainers(this::knows, onEngine::remove));
    ContainerExits ends =
        new ContainerExits(onEngine, images, () -> description.latest().platform());
    this.loop = builder.time.newLoop("swarm-docker-runtime");
    this.work = new BlockingWork(builder.time, "swarm-docker-work", loop);
    // With kernel networking, watch all containers instead of only those with this runtime's
    // labels. A standalone container can be connected to a swarm network after its creation, and
    // then lacks these labels.
    Map<String, String> watched = kernel() == null ? ContainerLabels.of(owner) : Map.of();
    this.watch = new EngineWatch(engine, watched, builder.signsOfLife, loop, work, new Followed());
    BlockingRetries retrying = new BlockingRetries(watch, builder.time.newChance());
    this.signals = newRetryQueue(builder);
    this.inspections = newRetryQueue(builder);
    this.removalCalls = newRetryQueue(builder);
    this.removals = new ContainerRemovals(onEngine::remove, removalCalls, loop);
    this.tools =
        new ContainerTools(
            loop,
            work,
            engine,
            onEngine,
            images,
            retrying,
            signals,
            inspections,
            removals,
            files,
            networking,
            cleanup,
            ends,
            startFailures,
            Map.copyOf(builder.callbacks),
            () -> released);
    watch.start();
    if (collector != null) {
      loop.schedule(DISK_CHECK, this::checkDisk);
    }
  }

  /**
   * Returns the log driver for tasks whose spec does not name one. An explicit {@code rotation}
   * takes precedence, followed by the engine's own logging configuration, and finally the default
   * rotation.
   */
  private LogDriver logDriver(@Nullable LogRotation rotation) {
    if (rotation == null && settings().hasOwnLogging()) {
      return new LogDriver("", Map.of());
    }
    return Objects.requireNonNullElse(rotation, LogRotation.DEFAULT).driver(engine.isPodman());
  }

  private RetryQueue newRetryQueue(Builder builder) {
    return new RetryQueue(
        MAX_CALLS,
        builder.signsOfLife.multipliedBy(2),
        work,
        loop,
        builder.time.newChance(),
        () -> watch.outage().isEmpty());
  }

  /**
   * Returns a builder with the default options.
   *
   * @param time the source of time and threads. It must be real time, because the engine cannot
   *     follow a virtual clock
   * @param owner the name that identifies this node's containers. It must stay the same when the
   *     node restarts, and differ from the owner of every other node on the engine
   * @throws io.swarm4j.model.InvalidSpecException if {@code owner} is blank
   */
  public static Builder builder(Time time, String owner) {
    return new Builder(time, owner);
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return work.call(
        () -> {
          EngineVolumes.delete(engine, owner, scope, name);
          return true;
        });
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return work.call(() -> EngineVolumes.held(engine));
  }

  @Override
  public List<ImageUse> imageUses() {
    return collector == null ? List.of() : pulled.uses();
  }

  @Override
  public void releaseImages(Set<ImageUse> unneeded, Set<ImageUse> abandoned) {
    releaseImages(unneeded, abandoned, Set.of());
  }

  @Override
  public void releaseImages(
      Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {
    ImageCollector present = collector;
    if (present != null && collecting.compareAndSet(false, true)) {
      work.call(
              () -> {
                try {
                  present.collect(
                      new PulledImages.Report(unneeded, abandoned, superseded), time.now());
                } finally {
                  collecting.set(false);
                }
                return true;
              })
          .exceptionally(
              failure -> {
                LOG.debug("Unneeded images are removed at a later try.", failure);
                return false;
              });
    }
  }

  /** Checks the disk of a node without removable images, to which the leader sends no report. */
  private void checkDisk() {
    if (pulled.uses().isEmpty()) {
      releaseImages(Set.of(), Set.of());
    }
    loop.schedule(DISK_CHECK, this::checkDisk);
  }

  @Override
  public NodeDescription describe() {
    String trouble =
        Stream.of(
                signals.trouble(),
                inspections.trouble(),
                removalCalls.trouble(),
                startFailures.trouble(),
                collector == null ? "" : collector.trouble())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    return description.latest().withStuckRemovals(removals.stuck()).withTrouble(trouble);
  }

  @Override
  public Optional<String> outage() {
    Optional<String> unreachable = watch.outage();
    String trouble = unreachable.isEmpty() && recovering ? inspections.trouble() : "";
    return trouble.isEmpty() ? unreachable : Optional.of(trouble);
  }

  @Override
  public Container create(TaskContext task) {
    admit(admission, task);
    if (GuestServices.isGuest(task.service())) {
      return host(new StandaloneContainer(task, this));
    }
    DockerContainer container = new DockerContainer(task, tools, registry);
    containers.add(container);
    return container;
  }

  /** Throws if the policy objects to the privileges of a task. */
  static void admit(AdmissionPolicy policy, TaskContext task) {
    Check check = Check.of("task.container");
    for (String objection : policy.objections(task)) {
      check.that(
          false,
          Fault.Code.UNSUPPORTED,
          "privileges",
          task.name(),
          "only privileges that the node's admission policy allows; " + objection);
    }
    check.orThrow();
  }

  private StandaloneContainer host(StandaloneContainer guest) {
    guests.put(guest.task(), guest);
    return guest;
  }

  /**
   * Returns the labels by which this runtime finds the standalone container that a placeholder task
   * represents.
   */
  Map<String, String> labels(StandaloneContainer guest) {
    return StandaloneLabels.of(owner, guest.task());
  }

  /**
   * Returns the {@link StandaloneContainer} of a task, and creates it if necessary. Such a task
   * represents a standalone container that was found on the container engine.
   *
   * @param addedTo the container's id if the container was connected to the task's network only
   *     after it had been created, and null otherwise
   */
  StandaloneContainer guest(TaskId task, @Nullable String addedTo) {
    return guests.computeIfAbsent(task, first -> new StandaloneContainer(task, addedTo, this));
  }

  // --- Recovery ---

  /**
   * Adopts the containers from a previous run of the node that are still running or have exited in
   * the meantime. Containers that were created but never started are removed.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    Adoption adoption = new Adoption(this);
    recoveryBegun = true;
    recovering = true;
    return inspections
        .getRetryingServerErrors(
            "the search for containers from a previous run of this node",
            adoption::scanContainers,
            () -> true)
        .whenComplete((done, failure) -> recovering = false)
        .thenCompose(Adoption::result);
  }

  /** Returns whether {@link #recover} has been called. */
  boolean hasBegunRecovery() {
    return recoveryBegun;
  }

  // --- Engine events ---

  /**
   * Routes the engine's events to the affected containers, and refreshes all containers after an
   * outage.
   */
  private final class Followed implements EngineWatch.Listener {
    @Override
    public void event(Event event) {
      EventActor actor = event.getActor();
      String id = actor == null ? null : actor.getId();
      if (actor == null || id == null) {
        return;
      }
      String action = Objects.requireNonNullElse(event.getAction(), "");
      DockerContainer container = byId.get(id);
      if (container == null) {
        TaskId task = StandaloneLabels.task(actor.getAttributes());
        StandaloneContainer guest = task == null ? null : guests.get(task);
        if (guest != null) {
          guest.onEngineEvent(action);
        }
        guests.values().stream()
            .filter(each -> each.wasAddedTo(id))
            .forEach(each -> each.onEngineEvent(action));
        return;
      }
      switch (action) {
        // A start event needs no action, because this runtime started the container itself.
        case "start" -> {}
        case "destroy" -> container.gone(id);
        case "die" -> container.died(EngineWatch.exitCode(event));
        default -> container.poll();
      }
    }

    @Override
    public void networkEvent(Event event) {
      KernelNetworking kernel = kernel();
      Map<String, String> told = event.getActor() == null ? null : event.getActor().getAttributes();
      String container = told == null ? null : told.get("container");
      if (container != null) {
        guests.values().stream()
            .filter(each -> each.wasAddedTo(container))
            .forEach(StandaloneContainer::expectStart);
      } else if (kernel != null) {
        work.execute(kernel::networksChanged);
      }
    }

    @Override
    public void connected() {
      description.refresh();
      startFailures.reset();
    }

    @Override
    public void becameReachable() {
      Optional.ofNullable(kernel()).ifPresent(KernelNetworking::networksChanged);
      Stream.of(signals, inspections, removalCalls).forEach(RetryQueue::tryNow);
      byId.values().forEach(DockerContainer::poll);
      guests.values().forEach(StandaloneContainer::poll);
    }
  }

  // --- Services for containers ---

  ContainerTools tools() {
    return tools;
  }

  EngineSettings settings() {
    return description.settings();
  }

  /**
   * Returns the kernel data plane's networking, or null if this runtime uses another
   * implementation. Only the kernel data plane can connect a container to a network after its
   * creation.
   */
  private @Nullable KernelNetworking kernel() {
    return networking instanceof KernelNetworking kernel ? kernel : null;
  }

  /** Takes over a container from a previous run of the node. */
  DockerContainer adopt(TaskId task, InspectContainerResponse found) {
    DockerContainer container = new DockerContainer(task, found, tools, registry);
    containers.add(container);
    byId.put(found.getId(), container);
    return container;
  }

  boolean knows(String id) {
    return byId.containsKey(id);
  }

  /**
   * Returns the tasks whose containers this runtime instance has created or adopted, and not yet
   * removed.
   */
  Set<TaskId> tasks() {
    return containers.tasks();
  }

  private final class Registry implements DockerContainer.Registry {
    @Override
    public void created(String id, DockerContainer container) {
      byId.put(id, container);
    }

    @Override
    public void forget(String id) {
      byId.remove(id);
    }

    @Override
    public void removed(DockerContainer container, @Nullable String id) {
      if (id != null) {
        byId.remove(id);
      }
      cleanup.removed(container.task());
      containers.remove(container);
    }
  }

  void removed(StandaloneContainer guest) {
    guests.remove(guest.task());
    cleanup.removed(guest.task());
  }

  // --- Shutdown ---

  /**
   * Stops and removes all containers of this runtime, and disconnects from the engine. This waits
   * up to 30 seconds. The next runtime with the same owner cleans up any container that is left.
   */
  @Override
  public void close() {
    if (containers.shut()) {
      containers.removeAll(loop, CLOSE_LIMIT);
      release();
    }
  }

  /**
   * Disconnects from the engine and leaves the containers running. Further calls to this method or
   * to {@link #close()} have no effect.
   */
  public void detach() {
    if (containers.shut()) {
      release();
    }
  }

  private void release() {
    released = true;
    watch.close();
    work.close();
    loop.close();
    engine.close();
    cleanup.close();
  }

  /** Configures and creates a {@link DockerRuntime}. */
  public static final class Builder {
    /** The default size of a task's log file, 10 MiB. Use {@link #logRotation} to change it. */
    public static final long DEFAULT_LOG_FILE_BYTES = 10L << 20;

    /**
     * The default number of log files that are kept for each task. Use {@link #logRotation} to
     * change it.
     */
    public static final int DEFAULT_LOG_FILES = 3;

    private final Time time;
    private final String owner;
    private final Map<String, HealthCallback> callbacks = new TreeMap<>();
    private EngineAddress address = EngineAddress.LOCAL;
    private PullPolicy pull = PullPolicy.MISSING;
    private RegistryCredentials credentials = RegistryCredentials.STORED;
    private AdmissionPolicy admission = AdmissionPolicy.STANDARD;
    private Function<EngineConnection, ContainerNetworking> networking =
        engine -> ContainerNetworking.bridge();
    private Duration answerLimit = Duration.ofSeconds(60);
    private Duration signsOfLife = Duration.ofSeconds(5);
    private @Nullable LogRotation logRotation;
    private @Nullable Path imageRecord;
    private ImageCollector.@Nullable Limits imageLimits;
    private @Nullable SwarmSocket socket;

    private Builder(Time time, String owner) {
      this.time = time;
      this.owner = owner;
      Check.of("DockerRuntime")
          .that(!owner.isBlank(), Fault.Code.MISSING, "owner", owner, "the name of a node")
          .orThrow();
    }

    /** Sets the address of the engine. The default is {@link EngineAddress#LOCAL}. */
    public Builder engine(EngineAddress newAddress) {
      address = newAddress;
      return this;
    }

    /**
     * Sets when images are pulled from their registry. The default is {@link PullPolicy#MISSING}.
     */
    public Builder pull(PullPolicy policy) {
      pull = policy;
      return this;
    }

    /**
     * Sets the file in which the runtime records which images it has pulled, and for which scopes.
     * This information decides which scopes may run a private image, and which images may be
     * removed.
     *
     * <p>By default, the information is kept only in memory. After a restart, the runtime then
     * treats all images as if the operator had installed them, so every scope may run them and they
     * are never removed.
     *
     * @param file the file, which no other runtime may use. Its directory must exist
     * @return this builder
     * @since 0.5.0
     */
    public Builder imageRecord(Path file) {
      imageRecord = Objects.requireNonNull(file, "file");
      return this;
    }

    /**
     * Enables the removal of unused images that this runtime has pulled. An image is unused if no
     * task has it and no service can be rolled back to it. Images that only removed scopes have
     * used are removed immediately. By default, no image is removed.
     *
     * @param maxAge how long an unused image is kept
     * @param diskPercent the usage of the disk with the images, in percent, above which unused
     *     images are removed early. The images of older releases follow, oldest first, and those of
     *     each service's current and previous release stay. Pass 100 to ignore the disk usage
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the age is negative, or the percentage is
     *     not between 1 and 100
     * @since 0.5.0
     */
    public Builder removeImages(Duration maxAge, int diskPercent) {
      Check.of("removeImages")
          .that(!maxAge.isNegative(), "maxAge", maxAge, "0 or more")
          .that(diskPercent >= 1 && diskPercent <= 100, "diskPercent", diskPercent, "1 to 100")
          .orThrow();
      imageLimits = new ImageCollector.Limits(maxAge, diskPercent);
      return this;
    }

    /**
     * Sets the source of the node's registry credentials. The default is {@link
     * RegistryCredentials#STORED}, which uses the credentials that {@code docker login} has stored.
     */
    public Builder credentials(RegistryCredentials source) {
      credentials = source;
      return this;
    }

    /**
     * Sets the policy that decides which privileges tasks may have on this node. The default is
     * {@link AdmissionPolicy#STANDARD}.
     */
    public Builder admission(AdmissionPolicy policy) {
      admission = policy;
      return this;
    }

    /**
     * Sets how containers are connected to networks. The default is {@link
     * ContainerNetworking#bridge()}, which uses the engine's default bridge.
     */
    public Builder networking(ContainerNetworking how) {
      return networkingBy(engine -> how);
    }

    /**
     * Sets a factory for the container networking, for implementations that need the runtime's
     * connection to the engine.
     */
    Builder networkingBy(Function<EngineConnection, ContainerNetworking> how) {
      networking = how;
      return this;
    }

    /**
     * Sets the socket that tasks get when they mount the engine's socket. With the default, null,
     * they get the engine's own socket, which does not serve the swarm API.
     *
     * @since 0.2.0
     */
    public Builder swarmSocket(@Nullable SwarmSocket inItsPlace) {
      socket = inItsPlace;
      return this;
    }

    /**
     * Registers a health check under a name, by which the callback probe of any task can refer to
     * it.
     */
    public Builder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * Sets the timeout for a response from the engine. The default is 60 seconds.
     *
     * <p>The timeouts for image pulls are derived from this value. A pull fails if the registry is
     * silent for half of this time before it lists the image's layers, or for twice this time
     * afterwards.
     *
     * @throws io.swarm4j.model.InvalidSpecException if {@code limit} is negative or longer than 292
     *     years
     */
    public Builder answerLimit(Duration limit) {
      Check.of("DockerRuntime").duration(limit, "answerLimit").orThrow();
      answerLimit = limit;
      return this;
    }

    /**
     * Sets the interval at which the engine is pinged. The engine counts as unreachable if it does
     * not answer a ping within the same time. The default is 5 seconds.
     *
     * @throws io.swarm4j.model.InvalidSpecException if {@code period} is negative or longer than
     *     292 years
     */
    public Builder signsOfLife(Duration period) {
      Check.of("DockerRuntime").duration(period, "signsOfLife").orThrow();
      signsOfLife = period;
      return this;
    }

    /**
     * Sets how much output is kept for each task whose spec does not name a log driver.
     *
     * <p>By default, such a task uses the container engine's logging configuration. An engine
     * without such a configuration would keep unlimited output, so 3 files of 10 MiB are kept in
     * that case.
     *
     * @param fileBytes the size in bytes at which a new log file is started
     * @param count the number of log files to keep
     * @throws io.swarm4j.model.InvalidSpecException if either value is less than 1
     */
    public Builder logRotation(long fileBytes, int count) {
      Check.of("logRotation")
          .that(fileBytes > 0, "fileBytes", fileBytes, "more than 0")
          .that(count >= 1, "count", count, "1 or more")
          .orThrow();
      logRotation = new LogRotation(fileBytes, count);
      return this;
    }

    /**
     * Connects to the engine and returns the runtime.
     *
     * @throws UnavailableException if the engine does not answer, or is older than Docker 19.03
     */
    public DockerRuntime build() {
      EngineConnection engine = EngineConnection.open(address, answerLimit);
      try {
        return new DockerRuntime(this, engine);
      } catch (RuntimeException failure) {
        engine.close();
        throw failure;
      }
    }
  }
}
