package io.swarm4j.docker;

import com.github.dockerjava.api.model.Event;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.NodeFiles;
import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.docker.internal.client.BlockingRetries;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineWatch;
import io.swarm4j.docker.internal.client.IncompatibleLibraries;
import io.swarm4j.docker.internal.client.RetryQueue;
import io.swarm4j.docker.internal.container.ContainerAdmission;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.LogRotation;
import io.swarm4j.docker.internal.container.OtherContainers;
import io.swarm4j.docker.internal.image.ImageCollector;
import io.swarm4j.docker.internal.image.ImageDisk;
import io.swarm4j.docker.internal.image.ImageRecords;
import io.swarm4j.docker.internal.image.PulledImages;
import io.swarm4j.docker.internal.image.ScopeBuilder;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.docker.internal.server.Adoption;
import io.swarm4j.docker.internal.server.ContainerNetworks;
import io.swarm4j.docker.internal.server.ContainerRemovals;
import io.swarm4j.docker.internal.server.EngineAudit;
import io.swarm4j.docker.internal.server.EngineSites;
import io.swarm4j.docker.internal.server.ManagedContainers;
import io.swarm4j.docker.internal.server.NamedNetworking;
import io.swarm4j.docker.internal.server.NodeClaim;
import io.swarm4j.docker.internal.server.OwnedContainers;
import io.swarm4j.docker.internal.server.RoutesToContainers;
import io.swarm4j.docker.internal.server.ServerTools;
import io.swarm4j.docker.internal.server.SharedNetworks;
import io.swarm4j.docker.internal.server.SocketMounts;
import io.swarm4j.docker.internal.server.StartFailures;
import io.swarm4j.docker.internal.server.SwarmOnEngine;
import io.swarm4j.docker.internal.server.TaskFiles;
import io.swarm4j.docker.internal.server.TransientObjects;
import io.swarm4j.docker.internal.server.UnnamedVolumes;
import io.swarm4j.docker.internal.volume.EngineVolumeStorage;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.docker.internal.volume.VolumeHelpers;
import io.swarm4j.internal.runtime.ImageBuilders;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
 *         .runtime(DockerRuntime.factory(docker -> docker.pull(PullPolicy.ALWAYS)))
 *         .start();
 * }</pre>
 *
 * <p>The engine runs command health checks, enforces resource limits and stores the logs. The
 * runtime learns of container exits from a single event stream instead of polling each container.
 * While the engine is restarting, hung or unreachable, the runtime reports an {@link #outage()}.
 * Operations that were in progress continue when the engine is back.
 *
 * <p>{@link #close()} removes all containers of this runtime. {@link #detach()} leaves them
 * running, so that the next runtime with the same owner or node id can adopt them.
 *
 * <p>This class is thread-safe. It owns the connection to the engine and an object for each of its
 * containers. Lifecycle steps are ordered on the runtime's own loop, and calls to the engine run on
 * worker threads. See {@code docs/containers.md} in the manual.
 */
public final class DockerRuntime implements Runtime {
  private static final Logger LOG = LoggerFactory.getLogger(DockerRuntime.class);
  private static final Duration DISK_CHECK = Duration.ofSeconds(15);
  private static final Duration AUDIT_LIMIT = Duration.ofSeconds(15);

  /**
   * The maximum number of concurrent engine calls of each kind. Signals, inspections and removals
   * have separate queues.
   */
  private static final int MAX_CALLS = 32;

  private final BooleanSupplier keepsEnded;
  private final EngineConnection engine;
  private final Time time;
  private final PulledImages pulled;
  private final @Nullable ImageCollector collector;
  private final AdmissionPolicy admission;
  private final EngineDescription description;
  private final StartFailures startFailures = new StartFailures();
  private final Loop loop;
  private final BlockingWork work;
  private final EngineWatch watch;
  private final RetryQueue signals;
  private final RetryQueue inspections;
  private final RetryQueue removalCalls;
  private final ServerTools server;
  private final ManagedContainers managed;
  private final VolumeHelpers volumeHelpers;
  private final VolumeStorage storage;
  private final @Nullable TransientObjects transients;

  private final AtomicBoolean collecting = new AtomicBoolean();

  private final AtomicBoolean hasConnected = new AtomicBoolean();

  /** Ends an adoption that is in progress when the runtime is closed or detached. */
  private final CompletableFuture<List<Container>> released = new CompletableFuture<>();

  private final Supplier<String> findSite;
  private volatile String site;
  private volatile boolean recoveryBegun;
  private volatile boolean recovering;
  private volatile boolean recovered;

  private DockerRuntime(Builder builder, ContainerTools tools) {
    String owner = builder.owner;
    this.keepsEnded = builder.keepsEnded;
    this.engine = tools.engine();
    this.description = tools.description();
    this.loop = tools.loop();
    this.work = tools.work();
    this.time = builder.time;
    this.pulled = tools.images().record();
    this.admission = builder.admission;
    SwarmOnEngine swarm = builder.swarm;
    this.findSite = () -> EngineSites.of(tools.engine().address(), swarm);
    this.site = findSite.get();
    TaskFiles files =
        new TaskFiles(
            engine.address(), description.identity(), owner, swarm == null || swarm.lasting());
    this.transients = swarm == null ? null : new TransientObjects(tools, swarm.lasting());
    Map<String, String> labels = transients == null ? Map.of() : transients.labels();
    ContainerNetworks networks = builder.networks(tools, labels);
    LogRotation rotation = builder.logRotation;
    SocketMounts socket = builder.socket == null ? null : builder.socket.mounts();
    this.watch = new EngineWatch(engine, builder.signsOfLife, loop, tools.urgent(), new Followed());
    this.signals = newRetryQueue(builder, tools.urgent());
    this.inspections = newRetryQueue(builder, tools.urgent());
    this.removalCalls = newRetryQueue(builder, work);
    this.volumeHelpers = new VolumeHelpers(tools, owner, labels);
    UnnamedVolumes unnamed = new UnnamedVolumes(tools, swarm, volumeHelpers);
    this.server =
        new ServerTools(
            tools,
            new OwnedContainers(
                owner,
                new NodeClaim(owner, description.identity()),
                engine,
                files,
                networks.networking(),
                description::settings,
                () -> logDriver(rotation),
                socket,
                labels,
                swarm != null,
                new OtherContainers(engine, swarm == null ? () -> View.EMPTY : swarm.views())),
            new BlockingRetries(watch, time.newChance()),
            signals,
            inspections,
            new ContainerRemovals(unnamed::removeContainer, removalCalls, loop),
            unnamed,
            files,
            networks,
            startFailures,
            Map.copyOf(builder.callbacks));
    this.storage = new EngineVolumeStorage(tools, volumeHelpers, server.owned()::isOwn);
    this.managed = new ManagedContainers(server, swarm);
    this.collector =
        builder.imageLimits == null
            ? null
            : new ImageCollector(
                engine,
                tools.images(),
                pulled,
                builder.imageLimits,
                new ImageDisk(engine, description),
                new ImageCollector.TaskContainers(managed::knows, unnamed::removeContainer));
    unnamed.start();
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
    if (rotation == null && description.settings().hasOwnLogging()) {
      return new LogDriver("", Map.of());
    }
    return Objects.requireNonNullElse(rotation, LogRotation.DEFAULT).driver(engine.isPodman());
  }

  private RetryQueue newRetryQueue(Builder builder, BlockingWork threads) {
    return new RetryQueue(
        MAX_CALLS,
        builder.signsOfLife.multipliedBy(2),
        threads,
        loop,
        builder.time.newChance(),
        () -> watch.outage().isEmpty());
  }

  /**
   * Returns a builder with the default options.
   *
   * @param time the source of time and threads. It must be real time, because the engine cannot
   *     follow a virtual clock
   * @param owner the name that identifies this node's containers. It must differ from the owner of
   *     every other node on the engine. A node also recognizes its containers by its id, so the
   *     owner may change while the node stays in its swarm
   * @throws io.swarm4j.model.InvalidSpecException if {@code owner} is blank
   */
  public static Builder builder(Time time, String owner) {
    return new Builder(time, owner);
  }

  /**
   * Returns the runtime of {@link io.swarm4j.Swarm.Builder#docker()} with other options. Pass it to
   * {@link io.swarm4j.Swarm.Builder#runtime(RuntimeFactory)}.
   *
   * <p>The default engine is that of the docker CLI. In an embedded swarm, each node appends its
   * name to the {@linkplain Builder#owner owner}, which is the swarm's id by default. The nodes on
   * one engine share the {@linkplain Builder#imageRecord image record}. For a {@code SwarmNode},
   * the default owner is the node's name, and published ports need an engine on the node's machine.
   *
   * @param options changes the options. It must not call {@link Builder#build}
   * @return a factory that any number of swarms can use
   * @since 0.11.0
   */
  public static RuntimeFactory factory(Consumer<Builder> options) {
    return new DockerFactory(Objects.requireNonNull(options, "options"));
  }

  /** Removes what swarms without a data directory have left on the engine. This method blocks. */
  void removeLeftoversOfDeadSwarms() {
    Objects.requireNonNull(transients)
        .removeDead(Objects.requireNonNull(server.networks().shared()), server.cleanup());
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return work.call(() -> {
      EngineVolumes.delete(server.common(), server.owned()::isOwn, scope, name);
      return true;
    });
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return work.call(() -> EngineVolumes.held(engine));
  }

  @Override
  public Volumes volumes() {
    return VolumeStorage.Provider.ofEngine(storage);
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
          .exceptionally(failure -> {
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
    Map<String, String> labels = new TreeMap<>(description.latest().engineLabels());
    labels.put(FenceLabels.GUARD, Boolean.toString(description.process() > 0));
    labels.put(VolumeSites.ENGINE, site);
    return description
        .latest()
        .withEngineLabels(labels)
        .withStuckRemovals(server.removals().stuck())
        .withTrouble(trouble);
  }

  @Override
  public Optional<String> outage() {
    Optional<String> unreachable = watch.outage();
    String trouble = unreachable.isEmpty() && recovering ? inspections.trouble() : "";
    return trouble.isEmpty() ? unreachable : Optional.of(trouble);
  }

  @Override
  public Container create(TaskContext task) {
    ContainerAdmission.admit(admission, task);
    return managed.create(task);
  }

  @Override
  public CompletionStage<List<Finding>> diagnose(Supplier<View> state) {
    if (!recoveryBegun || recovering) {
      return CompletableFuture.completedFuture(unchecked("the node is still adopting them"));
    }
    return work.callWithin(
            AUDIT_LIMIT,
            () -> new EngineAudit(managed).findings(state.get()),
            () -> unchecked("no answer within " + AUDIT_LIMIT.toSeconds() + " s"))
        .exceptionally(failure -> unchecked(EngineFailures.text(failure)));
  }

  private List<Finding> unchecked(String cause) {
    return List.of(
        new Finding(
            "engine " + engine.address(),
            "its containers could not be checked (" + cause + ")",
            "try again when the engine responds"));
  }

  // --- Recovery ---

  @Override
  public void locate(Path dataDirectory) {
    server.owned().claim().locate(dataDirectory);
  }

  @Override
  public void identify(NodeId node) {
    server.owned().identify(node);
  }

  /**
   * Adopts the containers from a previous run of the node that are still running or have exited in
   * the meantime. Containers that were created but never started are removed.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    server.owned().claim().take(null, "");
    Adoption adoption = new Adoption(managed);
    recoveryBegun = true;
    recovering = true;
    return inspections
        .getRetryingServerErrors(
            "the search for containers from a previous run of this node",
            adoption::scanContainers,
            () -> true)
        .whenComplete((_, _) -> recovering = false)
        .thenCompose(Adoption::result)
        .thenApply(containers -> {
          recovered = true;
          return containers;
        })
        .applyToEither(released, containers -> containers);
  }

  /** Returns whether {@link #recover} has found all containers from the node's previous run. */
  boolean hasRecovered() {
    return recovered;
  }

  // --- Engine events ---

  /**
   * Routes the engine's events to the affected containers, and refreshes all containers after an
   * outage.
   */
  private final class Followed implements EngineWatch.Listener {
    @Override
    public void event(Event event) {
      managed.onContainerEvent(event);
    }

    @Override
    public void networkEvent(Event event) {
      managed.onNetworkEvent(event);
    }

    @Override
    public void pluginsChanged() {
      description.refresh();
    }

    @Override
    public void connected() {
      // The description is still current if the first connection succeeds at once.
      if (hasConnected.getAndSet(true) || watch.outage().isPresent()) {
        description.refresh();
        site = findSite.get();
      }
      startFailures.reset();
    }

    @Override
    public void becameReachable() {
      Optional.ofNullable(server.kernel()).ifPresent(KernelNetworking::networksChanged);
      Stream.of(signals, inspections, removalCalls).forEach(RetryQueue::tryNow);
      managed.pollAll();
      work.execute(volumeHelpers::removeLeftovers);
    }
  }

  ManagedContainers managed() {
    return managed;
  }

  // --- Shutdown ---

  /**
   * Stops and removes all containers of this runtime, and disconnects from the engine. This waits
   * up to 30 seconds. The next runtime with the same owner cleans up any container that is left.
   */
  @Override
  public void close() {
    close(() -> {});
  }

  /**
   * Closes this runtime, and runs {@code last} before other nodes can take its place on the host.
   */
  void close(Runnable last) {
    if (!managed.shut()) {
      last.run();
      return;
    }
    server.common().giveUpWhenSilent();
    boolean keeps = keepsEnded.getAsBoolean();
    Closeables.runAll(
        () -> managed.removeAll(keeps),
        this::release,
        last,
        () -> server.owned().claim().release(keeps || !recovered));
  }

  @Override
  public Set<TaskId> detachableTasks() {
    return managed.allTasks();
  }

  /**
   * Disconnects from the engine and leaves the containers running. Further calls to this method or
   * to {@link #close()} have no effect.
   */
  @Override
  public void detach() {
    if (managed.shut()) {
      managed.detach();
      release();
      server.owned().claim().release(true);
    }
  }

  private void release() {
    released.complete(List.of());
    watch.close();
    server.unnamed().close();
    server.networks().close();
    if (transients != null) {
      transients.close(!managed.tasks().isEmpty() || watch.outage().isPresent());
    }
    server.common().close();
    server.cleanup().close();
  }

  /** Configures and creates a {@link DockerRuntime}. */
  public static final class Builder {
    /** The default size of a task's log file, 10 MiB. Use {@link #logRotation} to change it. */
    public static final long DEFAULT_LOG_FILE_BYTES = LogRotation.DEFAULT_FILE_BYTES;

    /**
     * The default number of log files that are kept for each task. Use {@link #logRotation} to
     * change it.
     */
    public static final int DEFAULT_LOG_FILES = LogRotation.DEFAULT_FILES;

    private final Time time;
    private String owner;
    private final Map<String, HealthCallback> callbacks = new TreeMap<>();
    private Supplier<EngineAddress> address = () -> EngineAddress.LOCAL;
    private PullPolicy pull = PullPolicy.MISSING;
    private RegistryCredentials credentials = RegistryCredentials.STORED;
    private AdmissionPolicy admission = AdmissionPolicy.STANDARD;
    private @Nullable Function<EngineConnection, ContainerNetworking> networking;
    private @Nullable SwarmOnEngine swarm;
    private Duration answerLimit = EngineConnection.DEFAULT_ANSWER_LIMIT;
    private Duration signsOfLife = Duration.ofSeconds(5);
    private @Nullable LogRotation logRotation;
    private @Nullable Path imageRecord;
    private @Nullable ImageRecords sharedRecords;
    private ImageCollector.@Nullable Limits imageLimits;
    private @Nullable SwarmSocket socket;
    private BooleanSupplier keepsEnded = () -> false;

    private Builder(Time time, String owner) {
      this.time = time;
      this.owner = checked(owner);
    }

    private static String checked(String owner) {
      Check.of("DockerRuntime")
          .that(!owner.isBlank(), Fault.Code.MISSING, "owner", owner, "the name of a node")
          .orThrow();
      return owner;
    }

    /**
     * Replaces the owner that was passed to {@link DockerRuntime#builder}. With {@link
     * KernelDocker}, the default is the node's name.
     *
     * @param name the name that identifies this node's containers
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is blank
     * @since 0.8.0
     */
    public Builder owner(String name) {
      owner = checked(name);
      return this;
    }

    /**
     * Sets the address of the engine. The default is {@link EngineAddress#LOCAL}, or the engine of
     * the docker CLI in {@link DockerRuntime#factory}.
     */
    public Builder engine(EngineAddress newAddress) {
      return engineBy(() -> newAddress);
    }

    /** Sets a source of the engine's address, which is asked when the runtime connects. */
    Builder engineBy(Supplier<EngineAddress> source) {
      address = source;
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
     * <p>With {@link DockerRuntime#factory}, the nodes of an embedded swarm share one record for
     * each engine. Its default place is the swarm's data directory. If you set a file, the name of
     * the first node on the engine is appended to its name, as in {@code images.json.m1}.
     *
     * <p>Any other node with a data directory keeps the file there by default. Without one, the
     * information is kept only in memory. After a restart, the runtime then treats all images as if
     * the operator had installed them, so every scope may run them and they are never removed.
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
     * Sets how containers are connected to networks. By default, a container is on the engine's
     * default bridge, except with {@link DockerRuntime#factory}. It also joins a network of the
     * engine for each of its task's networks, unless it can reach the swarm's name servers.
     */
    public Builder networking(ContainerNetworking how) {
      return networkingBy(_ -> how);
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
     * Lets the containers of ended tasks stay on the engine when the runtime is closed, so that
     * their logs are available after the node's next start. Their secrets are deleted anyway. By
     * default, {@link DockerRuntime#close} removes all containers.
     *
     * @param willRestart is called when the runtime is closed, and returns whether the node remains
     *     a member of its swarm. Only a later run of the node removes the containers
     * @return this builder
     * @since 0.7.0
     */
    public Builder keepEndedContainers(BooleanSupplier willRestart) {
      keepsEnded = Objects.requireNonNull(willRestart, "willRestart");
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
     * <p>The timeout covers the whole response. Requests that create, start, stop or remove
     * something get four times as long, and so does each pause in a transfer of files or logs.
     * Streams such as events and followed logs may stay silent for ever after their headers.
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
      return build(connect());
    }

    EngineConnection connect() {
      return IncompatibleLibraries.explaining(
          () -> EngineConnection.open(address.get(), answerLimit));
    }

    /**
     * Returns the runtime of {@code docker()} for one node, and takes over the connection.
     *
     * @param node the name that distinguishes the node's owner from those of the swarm's other
     *     nodes, or null if these options belong to one node
     * @param ownerIfUnset replaces the owner {@link DockerFactory#UNSET}
     */
    synchronized DockerRuntime build(
        EngineConnection engine, SwarmOnEngine ofNode, @Nullable String node, String ownerIfUnset) {
      String common = owner;
      owner =
          (common.equals(DockerFactory.UNSET) ? ownerIfUnset : common)
              + (node == null ? "" : "/" + node);
      swarm = ofNode;
      try {
        ImageRecords shared = sharedRecords;
        return shared == null || node == null
            ? build(engine)
            : build(
                engine, described -> shared.of(engine.isPodman(), described, node, imageRecord));
      } finally {
        owner = common;
      }
    }

    /** Makes the runtimes of these options use the image records of an embedded swarm. */
    void shareImageRecord(ImageRecords records) {
      records.addFactory(imageRecord);
      sharedRecords = records;
    }

    private DockerRuntime build(EngineConnection engine) {
      Path file = imageRecord == null ? NodeFiles.imageRecord() : imageRecord;
      return build(engine, _ -> new PulledImages(file));
    }

    private DockerRuntime build(
        EngineConnection engine, Function<EngineDescription, PulledImages> record) {
      ContainerTools tools = new ContainerTools(time, engine, pull, credentials, record);
      try {
        DockerRuntime runtime = new DockerRuntime(this, tools);
        ImageBuilders.offer(
            new ScopeBuilder(
                engine,
                tools.images(),
                time,
                () -> !tools.isClosed(),
                ConcurrentHashMap.newKeySet()));
        return runtime;
      } catch (RuntimeException failure) {
        tools.close();
        throw failure;
      }
    }

    private ContainerNetworks networks(ContainerTools tools, Map<String, String> labels) {
      ContainerNetworking chosen = networking == null ? null : networking.apply(tools.engine());
      if (swarm == null && chosen != null) {
        return new ContainerNetworks(chosen, null, null);
      }
      SharedNetworks shared = new SharedNetworks(tools, owner, labels);
      return swarm == null
          ? new ContainerNetworks(NamedNetworking.besideBridge(shared), shared, null)
          : new ContainerNetworks(
              chosen == null
                  ? NamedNetworking.alone(shared, swarm, tools.engine().isPodman())
                  : chosen,
              shared,
              new RoutesToContainers(
                  tools, shared, swarm, owner, labels, pull != PullPolicy.NEVER));
    }
  }
}
