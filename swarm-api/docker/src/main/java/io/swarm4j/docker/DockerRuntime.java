package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.OpenContainers;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks as containers of a Docker Engine.
 *
 * <p>What the engine does by itself is left to it: health checks by commands, limits, logs. One
 * stream of events tells of the ends of containers; nothing is asked per container while it runs.
 * An engine that restarts, hangs or cannot be reached is an {@link #outage()}: steps that were
 * begun continue when it is back.
 *
 * <p>{@link #close()} removes all containers of this runtime; after {@link #detach()} they run on,
 * and the next runtime with the same owner takes them over.
 */
public final class DockerRuntime implements Runtime {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

  /** Signals under way at a time; as many looks and removals beside them. */
  private static final int MAX_CALLS = 32;

  private final String owner;
  private final EngineConnection engine;
  private final EngineImages images;
  private final TaskFiles files;
  private final ContainerNetworking networking;
  private final TaskCleanup cleanup;
  private final EngineContainers onEngine;
  private final ContainerEnds ends;
  private final AdmissionPolicy admission;
  private final Map<String, HealthCallback> callbacks;
  private final EngineDescription description;
  private final StartFailures startFailures = new StartFailures();
  private final Loop loop;
  private final BlockingWork work;
  private final EngineWatch watch;
  private final RetryingCalls retrying;
  private final BackoffRetryQueue signals;
  private final BackoffRetryQueue looks;
  private final BackoffRetryQueue removalCalls;
  private final ContainerRemovals removals;
  private final Map<String, DockerContainer> byId = new ConcurrentHashMap<>();
  private final Map<TaskId, GuestContainer> guests = new ConcurrentHashMap<>();
  private final OpenContainers<DockerContainer> containers =
      new OpenContainers<>("the Docker runtime");

  private volatile boolean recovering;
  private volatile boolean released;

  private DockerRuntime(Builder builder, EngineConnection engine) {
    this.owner = builder.owner;
    this.engine = engine;
    this.description = new EngineDescription(engine);
    this.images =
        new EngineImages(
            engine,
            builder.time,
            builder.pull,
            builder.credentials,
            () -> description.latest().hostname());
    this.files = new TaskFiles(engine.address(), description.identity(), owner);
    this.networking = builder.networking.apply(engine);
    this.cleanup = new TaskCleanup(files, networking);
    this.admission = builder.admission;
    LogRotation rotation = builder.logRotation;
    this.onEngine =
        new EngineContainers(
            owner,
            engine,
            files,
            networking,
            description::settings,
            () -> logDriver(rotation),
            builder.socket);
    this.callbacks = Map.copyOf(builder.callbacks);
    this.ends = new ContainerEnds(onEngine, images, () -> description.latest().platform());
    this.loop = builder.time.newLoop("swarm-docker-runtime");
    this.work = new BlockingWork(builder.time, "swarm-docker-work", loop);
    // Containers that were connected to networks later have no labels of ours.
    Map<String, String> watched = kernel() == null ? ContainerLabels.of(owner) : Map.of();
    this.watch = new EngineWatch(engine, watched, builder.signsOfLife, loop, work, new Followed());
    this.retrying = new RetryingCalls(watch, builder.time.newChance());
    this.signals = insistent(builder);
    this.looks = insistent(builder);
    this.removalCalls = insistent(builder);
    this.removals = new ContainerRemovals(this::removeOnEngine, loop, builder.time.newChance());
    watch.start();
  }

  /** For tasks that name none: as this runtime was told, or else as the engine was, or bounded. */
  private LogDriver logDriver(@Nullable LogRotation rotation) {
    if (rotation == null && settings().hasOwnLogging()) {
      return new LogDriver("", Map.of());
    }
    return Objects.requireNonNullElse(rotation, LogRotation.DEFAULT).driver(engine.isPodman());
  }

  private BackoffRetryQueue insistent(Builder builder) {
    return new BackoffRetryQueue(
        MAX_CALLS,
        builder.signsOfLife.multipliedBy(2),
        work,
        loop,
        builder.time.newChance(),
        () -> watch.outage().isEmpty());
  }

  /**
   * Starts from the defaults.
   *
   * @param time real time: an engine does not wait
   * @param owner name of the node whose containers these are, the same in its next life and other
   *     than that of every other node on the engine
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
  public NodeDescription describe() {
    String trouble =
        Stream.of(
                signals.trouble(), looks.trouble(), removalCalls.trouble(), startFailures.trouble())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    return description.latest().withStuckRemovals(removals.stuck()).withTrouble(trouble);
  }

  @Override
  public Optional<String> outage() {
    Optional<String> unreachable = watch.outage();
    String trouble = unreachable.isEmpty() && recovering ? looks.trouble() : "";
    return trouble.isEmpty() ? unreachable : Optional.of(trouble);
  }

  @Override
  public Container create(TaskContext task) {
    Check check = Check.of("task.container");
    for (String objection : admission.objections(task)) {
      check.that(false, Fault.Code.UNSUPPORTED, "privileges", task.name(), objection);
    }
    check.orThrow();
    if (GuestServices.isGuest(task.service())) {
      return host(new GuestContainer(task, this));
    }
    DockerContainer container = new DockerContainer(task, this);
    containers.add(container);
    return container;
  }

  private GuestContainer host(GuestContainer guest) {
    guests.put(guest.task(), guest);
    return guest;
  }

  /** By which this runtime finds the container of a guest. */
  Map<String, String> labels(GuestContainer guest) {
    return GuestLabels.of(owner, guest.task());
  }

  /**
   * The task of a standalone container that was found on the engine.
   *
   * @param addedTo the container, if it was connected to the task's network after its creation
   */
  GuestContainer guest(TaskId task, @Nullable String addedTo) {
    return guests.computeIfAbsent(task, first -> new GuestContainer(task, addedTo, this));
  }

  // --- recovery ----------------------------------------------------------------------------------

  /**
   * Takes over the containers of a previous incarnation that run, or have ended by themselves
   * meanwhile; those that were created and not started are removed.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    Adoption adoption = new Adoption(this);
    recovering = true;
    return looks
        .insist(
            "the search for containers of a previous incarnation", adoption::carryOut, () -> true)
        .whenComplete((done, failure) -> recovering = false)
        .thenCompose(Adoption::result);
  }

  // --- what the engine tells ---------------------------------------------------------------------

  /** Brings to containers what the engine tells of them. */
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
        TaskId task = GuestLabels.task(actor.getAttributes());
        GuestContainer guest = task == null ? null : guests.get(task);
        if (guest != null) {
          guest.heard(action);
        }
        guests.values().stream()
            .filter(each -> each.wasAddedTo(id))
            .forEach(each -> each.heard(action));
        return;
      }
      switch (action) {
        case "start" -> {} // by this runtime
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
            .forEach(GuestContainer::expectStart);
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
    public void cameIntoReach() {
      Optional.ofNullable(kernel()).ifPresent(KernelNetworking::networksChanged);
      Stream.of(signals, looks, removalCalls).forEach(BackoffRetryQueue::tryNow);
      removals.tryNow();
      byId.values().forEach(DockerContainer::poll);
      guests.values().forEach(GuestContainer::poll);
    }
  }

  // --- for containers ----------------------------------------------------------------------------

  Loop loop() {
    return loop;
  }

  BlockingWork work() {
    return work;
  }

  RetryingCalls retrying() {
    return retrying;
  }

  ContainerRemovals removals() {
    return removals;
  }

  BackoffRetryQueue signals() {
    return signals;
  }

  BackoffRetryQueue looks() {
    return looks;
  }

  private CompletionStage<?> removeOnEngine(String id) {
    return removalCalls.get("the removal of container " + id, () -> onEngine.remove(id));
  }

  TaskFiles files() {
    return files;
  }

  EngineConnection engine() {
    return engine;
  }

  EngineSettings settings() {
    return description.settings();
  }

  StartFailures startFailures() {
    return startFailures;
  }

  EngineContainers onEngine() {
    return onEngine;
  }

  ContainerEnds ends() {
    return ends;
  }

  ContainerNetworking networking() {
    return networking;
  }

  /** The same if it is the kernel's, which alone takes containers after their creation. */
  @Nullable KernelNetworking kernel() {
    return networking instanceof KernelNetworking kernel ? kernel : null;
  }

  @Nullable HealthCallback callback(String name) {
    return callbacks.get(name);
  }

  InspectImageResponse ensureImage(
      TaskContext task, Consumer<Reason> progress, Consumer<AutoCloseable> cancel) {
    try {
      return images.ensure(task, progress, cancel);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new TaskFailure(new Reason.Stopped("interrupted"), "the pull was interrupted", stop);
    }
  }

  void created(String id, DockerContainer container) {
    byId.put(id, container);
  }

  void forget(String id) {
    byId.remove(id);
  }

  void adopted(String id, DockerContainer container) {
    containers.add(container);
    byId.put(id, container);
  }

  boolean knows(String id) {
    return byId.containsKey(id);
  }

  /** The tasks that this life of the runtime knows of. */
  Set<TaskId> tasks() {
    return containers.tasks();
  }

  TaskCleanup cleanup() {
    return cleanup;
  }

  void removed(DockerContainer container, @Nullable String id) {
    if (id != null) {
      byId.remove(id);
    }
    cleanup.removed(container.task());
    containers.remove(container);
  }

  void removed(GuestContainer guest) {
    guests.remove(guest.task());
    cleanup.removed(guest.task());
  }

  // --- end ---------------------------------------------------------------------------------------

  /** Ends and removes all containers; the next runtime of this node removes what stays. */
  @Override
  public void close() {
    if (containers.shut()) {
      containers.removeAll(loop, CLOSE_LIMIT);
      release();
    }
  }

  /** Lets go of the engine: what runs there runs on. Idempotent; a later close does nothing. */
  public void detach() {
    if (containers.shut()) {
      release();
    }
  }

  /** Whether it has let go of the engine, which is of no use to it any more. */
  boolean isReleased() {
    return released;
  }

  private void release() {
    released = true;
    watch.close();
    work.close();
    loop.close();
    engine.close();
    cleanup.close();
  }

  /** Options of a Docker runtime. */
  public static final class Builder {
    /** Size of a log file unless {@link #logRotation} says otherwise: 10 MiB. */
    public static final long DEFAULT_LOG_FILE_BYTES = 10L << 20;

    /** Number of log files per task unless {@link #logRotation} says otherwise. */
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
    private @Nullable SwarmSocket socket;

    private Builder(Time time, String owner) {
      this.time = time;
      this.owner = owner;
      Check.of("DockerRuntime")
          .that(!owner.isBlank(), Fault.Code.MISSING, "owner", owner, "the name of a node")
          .orThrow();
    }

    /** Where the engine listens; by default {@link EngineAddress#LOCAL}. */
    public Builder engine(EngineAddress newAddress) {
      address = newAddress;
      return this;
    }

    /** When images are fetched; by default where the node lacks them. */
    public Builder pull(PullPolicy policy) {
      pull = policy;
      return this;
    }

    /** How to log in to registries; by default as the docker command line has stored it. */
    public Builder credentials(RegistryCredentials source) {
      credentials = source;
      return this;
    }

    /** Who may have which rights on the node; by default {@link AdmissionPolicy#STANDARD}. */
    public Builder admission(AdmissionPolicy policy) {
      admission = policy;
      return this;
    }

    /** How containers come onto networks; by default the engine's default bridge. */
    public Builder networking(ContainerNetworking how) {
      return networkingBy(engine -> how);
    }

    /** The same for what has to talk to the engine, too. */
    Builder networkingBy(Function<EngineConnection, ContainerNetworking> how) {
      networking = how;
      return this;
    }

    /** What tasks get that mount the engine's socket; null, the default, for that one itself. */
    public Builder swarmSocket(@Nullable SwarmSocket inItsPlace) {
      socket = inItsPlace;
      return this;
    }

    /** Adds a check that callback probes of all tasks can name. */
    public Builder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * How long the engine may take for one answer; by default 60 s. A registry may be silent for
     * half of that before it names the layers of an image, and for twice that afterwards.
     */
    public Builder answerLimit(Duration limit) {
      Check.of("DockerRuntime").duration(limit, "answerLimit").orThrow();
      answerLimit = limit;
      return this;
    }

    /**
     * How often an engine that says nothing is asked for a sign of life; one that takes longer than
     * that to give it is unreachable. By default 5 s.
     */
    public Builder signsOfLife(Duration period) {
      Check.of("DockerRuntime").duration(period, "signsOfLife").orThrow();
      signsOfLife = period;
      return this;
    }

    /**
     * How much output is kept per task whose spec names no log driver. Without this call, an
     * engine's default log driver counts, unless it is the unbounded one of a fresh engine.
     *
     * @param fileBytes size from which on a new file is begun
     * @param count how many files are kept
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
     * Connects to the engine.
     *
     * @throws UnavailableException if it does not answer, with the address and what to do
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
