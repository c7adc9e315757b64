package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.NetProbe;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.agent.internal.TaskConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerLogReading;
import io.swarm4j.docker.internal.container.ContainerMeter;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.EngineTask;
import io.swarm4j.docker.internal.container.StartHooks;
import io.swarm4j.docker.internal.image.ImageStore;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one task in the {@link Pod} of its slot. Unlike a server's task, it may restart the
 * container of an earlier task, and it is killed if its helper exits.
 *
 * <p>One worker thread waits for the container's exit.
 */
final class PodTask extends EngineTask {
  private static final Logger LOG = LoggerFactory.getLogger(PodTask.class);

  /** The grace period when the swarm closes, for a spec that sets none. */
  private static final Duration CLOSING_GRACE = Duration.ofSeconds(2);

  /** How long a task without a health check may take to open a published port. */
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration ENGINE_START_INTERVAL = Duration.ofSeconds(5);
  private static final Duration START_INTERVAL = Duration.ofMillis(500);

  private final TaskContext context;
  private final PodRuntimes.Parts parts;
  private final Consumer<PodTask> removed;
  private final CompletableFuture<@Nullable Void> erased = new CompletableFuture<>();
  private final CountDownLatch released = new CountDownLatch(1);
  private volatile @Nullable Pod pod;
  private volatile @Nullable PodPorts ports;
  private volatile boolean awaitsPorts = true;
  private volatile boolean isEarly = true;
  private volatile boolean erasesDisk;
  private volatile boolean hasRunHooks;
  private volatile boolean isDeleted;
  private volatile boolean isStopping;
  private boolean paused;

  /**
   * The engine's time of the start of the container's last finished run, or null if there is none.
   */
  private volatile @Nullable String lastStart;

  // The part of the container's log that belongs to this task, by the engine's clock.
  private volatile @Nullable Instant logFrom;
  private volatile Instant logUntil = Instant.MAX;

  /**
   * Creates the object for a task that has no pod yet.
   *
   * @param removed is called when the task has been removed
   */
  PodTask(TaskContext context, PodRuntimes.Parts parts, Consumer<PodTask> removed) {
    super(context.task().id(), context.name(), parts.tools());
    this.context = context;
    this.parts = parts;
    this.removed = removed;
  }

  TaskContext context() {
    return context;
  }

  private ContainerSpec spec() {
    return context.service().task().container();
  }

  @Override
  protected String containerId() {
    return Objects.requireNonNull(pod, "the task has no container yet").container();
  }

  // --- Lifecycle steps ---

  @Override
  protected void prepareNow() throws IOException, InterruptedException {
    image =
        context.scope() == null
            ? parts.images().of(context.service())
            : tools.images().ensure(context, _ -> {}, _ -> {});
    if (parts.pods().isFirstOfSlot(context)
        && spec().effectiveEngine().sharedServices().isEmpty()) {
      claim();
    }
  }

  private Pod claim() throws IOException, InterruptedException {
    Pod claimed = pod;
    if (claimed == null) {
      try {
        claimed = parts.pods().claim(this, Objects.requireNonNull(image));
      } catch (RuntimeException failure) {
        throw EngineFailures.startFailed(failure);
      }
      pod = claimed;
      Callbacks.whenComplete(exit(), (_, _) -> afterExit());
    }
    return claimed;
  }

  /**
   * Takes over from the task whose container this task restarts. The two divide the log, and hooks
   * that have succeeded are not repeated, as when an engine restarts a container.
   */
  void succeed(@Nullable PodTask predecessor) {
    hasRunHooks = predecessor != null && predecessor.hasRunHooks;
    lastStart = predecessor == null ? null : predecessor.lastStart;
    Instant now = new ImageStore(tools.engine()).clock().orElse(null);
    if (predecessor != null && now != null) {
      predecessor.logUntil = now;
      logFrom = now;
    }
  }

  @Override
  protected ContainerStatus startNow() throws IOException, InterruptedException {
    Pod own = claim();
    parts.fronts().refresh();
    parts.pods().connect(context, own);
    if (context.names() instanceof Relays relays) {
      relays.hasDisk(task(), this::loseDiskAtExit);
    }
    Pod.Namespace namespace = own.namespace();
    if (namespace != null) {
      PodPorts followed = new PodPorts(context, namespace.bridge(), tools);
      ports = followed;
      followed.begin();
    }
    try {
      run().start(lastStart);
    } catch (RuntimeException failure) {
      throw startFailed(failure);
    }
    openLog();
    tools.hostNames().watch(context, new PodPlan(own.creator()).hostname(), exit());
    tools.work().execute(() -> awaitExit(own));
    if (namespace != null) {
      // A container whose namespace has gone has no network, so it is replaced.
      Callbacks.thenAccept(namespace.lost(), this::endWithoutNetwork);
    }
    if (!hasRunHooks) {
      runHooks(own);
    }
    loop().schedule(untilFirstCheckOfEngine(), () -> isEarly = false);
    loop().schedule(PORT_TIMEOUT, () -> awaitsPorts = false);
    return new ContainerStatus(own.container(), 0, null, List.copyOf(declaredPorts()), null);
  }

  private ContainerRun run() {
    return new ContainerRun(tools, containerId(), parts.pods()::isClosing);
  }

  private void endWithoutNetwork(String why) {
    if (released.getCount() > 0 && !parts.pods().isClosing()) {
      LOG.warn("task={} is killed, because {}", context.name(), why);
    }
    forceToEnd();
  }

  /** Runs the commands of {@code post_start}, and kills the container if one of them fails. */
  private void runHooks(Pod own) throws InterruptedException {
    try {
      hasRunHooks =
          new StartHooks(tools, own.container(), this::isWanted)
              .run(spec().effectiveEngine().postStart());
    } catch (RuntimeException failure) {
      forceToEnd();
      if (!released.await(tools.engine().answerLimit().toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("task={} could not be killed after its hook had failed", context.name());
      }
      throw failure;
    }
  }

  private boolean isWanted() {
    Task known = parts.views().get().task(task());
    return !parts.pods().isClosing() && known != null && known.isDesiredAlive();
  }

  private void loseDiskAtExit(boolean loses) {
    erasesDisk = loses;
    if (loses) {
      parts.erasure().expect(task());
      // A task that has exited just now must not keep the others waiting.
      Callbacks.whenComplete(exit(), (_, _) -> inBackground(() -> parts.erasure().spare(task())));
    } else {
      parts.erasure().spare(task());
    }
  }

  private Set<Integer> declaredPorts() {
    Set<Integer> declared = new TreeSet<>(spec().exposedPorts());
    declared.addAll(publishedPorts());
    return declared;
  }

  private List<Integer> publishedPorts() {
    return context.service().endpoint().ports().stream()
        .filter(port -> port.protocol() == PortSpec.Protocol.TCP)
        .map(PortSpec::target)
        .distinct()
        .toList();
  }

  private void awaitExit(Pod own) {
    Exit exit;
    try {
      InspectContainerResponse exited = run().awaitExit();
      lastStart = exited.getState().getStartedAt();
      exit = exitOf(exited);
    } catch (InterruptedException | RuntimeException lost) {
      exit = new Exit(KILLED, false, "the container is lost: " + EngineFailures.text(lost));
    }
    if (erasesDisk) {
      own.loseDisk();
      // The successor must not start before the volumes are empty.
      parts
          .erasure()
          .arrive(task(), own.mounts().erasable())
          .handle((_, failure) ->
              failure == null ? erased.complete(null) : erased.completeExceptionally(failure))
          .join();
    }
    erased.complete(null);
    release();
    hasEnded(exit);
  }

  private void release() {
    Closeables.quietly(ports);
    Objects.requireNonNull(pod).release(this);
    released.countDown();
  }

  private void afterExit() {
    release();
    inBackground(() -> parts.pods().retireIfSpent(Objects.requireNonNull(pod)));
  }

  /** Kills the task, and blocks until it has released its pod. */
  void evict() throws InterruptedException {
    LOG.info(
        "task={} is killed, because its successor uses the same data or address", context.name());
    stop(Duration.ZERO);
    if (!released.await(tools.engine().answerLimit().toMillis(), TimeUnit.MILLISECONDS)) {
      throw EngineFailures.startFailed(
          "the former task of " + context.name() + " uses the same data, and cannot be killed");
    }
  }

  @Override
  protected void askToEnd() {
    isStopping = true;
    String otherwise = stopSignal(Objects.requireNonNull(image));
    inBackground(() -> send(Objects.requireNonNullElse(spec().stopSignal(), otherwise)));
    if (parts.pods().isClosing() && spec().stopGracePeriod() == null) {
      loop().schedule(CLOSING_GRACE, this::forceToEnd);
    }
  }

  @Override
  protected void forceToEnd() {
    inBackground(() -> run().deliver(() -> send("SIGKILL")));
  }

  private void inBackground(Step step) {
    Callbacks.whenComplete(
        tools
            .urgent()
            .call(() -> {
              step.run();
              return true;
            }),
        (_, failure) -> {
          if (failure != null) {
            LOG.debug("a call to the engine for task={} has failed", context.name(), failure);
          }
        });
  }

  /**
   * Sends a signal. STOP and CONT pause and resume all processes of the container, which a signal
   * to its first process would not.
   */
  private synchronized void send(String signal) {
    if (released.getCount() == 0) {
      return; // The container has exited, and may already run the next task.
    }
    if (signal.equals("SIGKILL") || isStopping) {
      prepareToStop(signal);
    }
    if (signal.equals("SIGSTOP")) {
      if (!paused) {
        tools.engine().calls().pauseContainerCmd(containerId()).exec();
        paused = true;
      }
      return;
    }
    boolean resumes = paused && signal.equals("SIGCONT");
    // Docker kills a paused container without letting it run again, but Podman refuses to.
    if (resumes || (paused && (!signal.equals("SIGKILL") || tools.engine().isPodman()))) {
      tools.engine().calls().unpauseContainerCmd(containerId()).exec();
      paused = false;
    }
    if (!resumes) {
      tools.onEngine().kill(containerId(), signal);
    }
  }

  @Override
  public CompletionStage<Void> signal(String name) {
    CompletionStage<Void> sent =
        whileRunning(() -> {
          send("SIG" + name);
          return null;
        });
    // The loss of a disk is in force, or fails, when the volumes have been erased.
    return erasesDisk && name.equals("KILL") ? sent.thenCompose(_ -> erased) : sent;
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    isDeleted = true;
    transfers.abort();
    return onWorker(() -> {
      Pod own = pod;
      if (own != null) {
        own.forget(this);
        parts.pods().removeIfUnneeded(own);
      }
      removed.accept(this);
    });
  }

  // --- Health and ports ---

  @Override
  public Optional<HealthCheck> imageHealth() {
    return super.imageHealth().map(this::checkedEarly);
  }

  /**
   * Checks often during the first interval, as the compose reader arranges for a file's own check.
   */
  private HealthCheck checkedEarly(HealthCheck check) {
    if (!ComposeProject.includes(context.service()) || check.startInterval() != null) {
      return check;
    }
    return check
        .withStartInterval(START_INTERVAL)
        .withStartPeriod(
            Objects.requireNonNullElse(
                check.startPeriod(),
                Objects.requireNonNullElse(check.interval(), DEFAULT_INTERVAL)));
  }

  private @Nullable HealthCheck commandCheck() {
    HealthCheck check = spec().health() != null ? spec().health() : imageHealth().orElse(null);
    return check != null && DockerHealthChecks.isForEngine(check) ? check : null;
  }

  /**
   * Returns how long Compose would wait before the first check. Until then, the check runs only if
   * the container listens on a port. An earlier check would pass against the temporary server with
   * which PostgreSQL or MySQL initializes itself, and can make RabbitMQ fail.
   */
  private Duration untilFirstCheckOfEngine() {
    HealthCheck check = commandCheck();
    if (check == null
        || check.startPeriod() == null
        || !ComposeProject.includes(context.service())) {
      return Duration.ZERO;
    }
    // A start period that equals the interval was added to make the early checks possible.
    Duration period = check.startPeriod();
    boolean added = period.equals(Objects.requireNonNullElse(check.interval(), DEFAULT_INTERVAL));
    return added || period.compareTo(ENGINE_START_INTERVAL) < 0 ? period : ENGINE_START_INTERVAL;
  }

  @Override
  protected ProbeResult runProbe(Probe probe, Duration timeout) throws Exception {
    PodPorts known = ports;
    ProbeResult result;
    if (known != null && probe instanceof Probe.Tcp tcp) {
      boolean open = known.scanStreams().contains(tcp.port());
      return new ProbeResult(
          open, open ? 0 : 1, open ? "" : "nothing listens on port " + tcp.port());
    } else if (known != null && probe instanceof Probe.Http http) {
      InetSocketAddress local = known.reach(http.port());
      result = NetProbe.http(local.getAddress(), local.getPort(), http.path(), timeout);
    } else if (known != null && isEarly && known.scan().toCompletableFuture().get().isEmpty()) {
      return new ProbeResult(false, 1, "the container does not listen on any port yet");
    } else {
      result = super.runProbe(probe, timeout);
    }
    if (known != null && result.healthy()) {
      known.scan().toCompletableFuture().get(); // A healthy task must be reachable at once.
    }
    return result;
  }

  /**
   * Returns the ports to wait for. Compose waits for none, so any open port suffices for a task
   * with a health check, and closed ports delay the task only for a limited time.
   */
  @Override
  public List<Integer> awaitedPorts() {
    PodPorts known = ports;
    if (known == null) {
      return List.of();
    } else if (!ComposeProject.includes(context.service())) {
      return List.copyOf(declaredPorts());
    }
    boolean checked = commandCheck() != null && known.hasListened();
    return awaitsPorts && !checked ? publishedPorts() : List.of();
  }

  @Override
  public void onPort(Consumer<Integer> listener) {
    PodPorts known = ports;
    if (known != null) {
      known.onPort(listener);
    }
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    return whileRunning(() -> {
      PodPorts known = ports;
      if (known == null || !known.scan().toCompletableFuture().get().contains(port)) {
        throw new ConnectException("Connection refused");
      }
      return TaskConnection.open(null, known.reach(port), streams, tools.work());
    });
  }

  // --- Logs and usage ---

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    if (isDeleted) { // The container can outlast the task, and then still has its lines.
      sink.end();
      return () -> {};
    }
    return super.logs(options, sink);
  }

  @Override
  protected ContainerLogReading newLogReading(LogOptions options, LogSink sink) {
    return new ContainerLogReading(tools, new OwnLog(), ownPart(options), sink);
  }

  private LogOptions ownPart(LogOptions wanted) {
    // With a start time, the reader selects the last lines itself, and so applies the end time
    // first.
    Instant since =
        Stream.of(wanted.since(), logFrom, logUntil.equals(Instant.MAX) ? null : Instant.EPOCH)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(null);
    boolean follow = wanted.follow() && released.getCount() > 0;
    return new LogOptions(follow, wanted.tail(), since, wanted.stdout(), wanted.stderr());
  }

  private final class OwnLog implements ContainerLogReading.Source {
    @Override
    public String id() {
      return containerId();
    }

    @Override
    public CompletionStage<Boolean> runs() {
      return CompletableFuture.completedFuture(released.getCount() > 0);
    }

    @Override
    public Instant until() {
      return logUntil;
    }
  }

  @Override
  protected @Nullable ContainerMeter meter() {
    return isRunning() ? new ContainerMeter(Path.of("/"), containerId(), 0, false) : null;
  }
}
