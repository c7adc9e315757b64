package io.swarm4j.sim;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.volume.internal.SharedStorage;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A task of the {@link SimulatedRuntime}. It runs no code, but goes through preparation, start and
 * exit with the delays and failures that its {@link SimulatedImage} prescribes.
 *
 * <p>The object owns the task's lifecycle state, timers and simulated resource usage, and is used
 * only on the runtime's loop. A large simulation has very many tasks, so futures are created lazily
 * or shared, at the cost of many nullable fields.
 */
class SimulatedContainer implements Container, ContainerAbilities, TaskLease.Holder, TaskStorage {
  private static final int KILLED = 137;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final SimulatedRuntime runtime;
  private final TaskContext context;
  private final SimulatedImage behaviour;
  private final @Nullable Duration listenDelay;
  private @Nullable CompletableFuture<Void> prepared;
  private @Nullable CompletableFuture<ContainerStatus> started;
  private @Nullable CompletableFuture<Exit> ended;
  private @Nullable CompletableFuture<Void> stopped;
  private @Nullable Exit exit;
  private @Nullable TaskFailure neverStarts;
  private @Nullable Instant startedAt;
  private @Nullable Instant killAt;
  private Timer ownEnd = Timer.NONE;
  private Timer forcedEnd = Timer.NONE;
  private Timer guard = Timer.NONE;
  private @Nullable TaskLease lease;
  private boolean unhealthy;
  private boolean paused;
  private final long memoryBytes;
  private double cores;
  private long cpuNanos;
  private @Nullable Instant countedUntil;
  private @Nullable List<TaskFile> replaced;

  SimulatedContainer(SimulatedRuntime runtime, TaskContext context, SimulatedImage behaviour) {
    this.runtime = runtime;
    this.context = context;
    this.behaviour = behaviour;
    this.listenDelay = listenDelay(context);
    this.cores = amount(context, SimulatedImage.CPU);
    this.memoryBytes = (long) amount(context, SimulatedImage.MEMORY);
  }

  private static double amount(TaskContext context, String variable) {
    String text = context.service().task().container().env().get(variable);
    if (text != null && !text.matches("\\d+(\\.\\d+)?")) {
      throw new IllegalArgumentException(variable + " must be a number such as 2, but is " + text);
    }
    return text == null ? 0 : Double.parseDouble(text);
  }

  private static @Nullable Duration listenDelay(TaskContext context) {
    String text = context.service().task().container().env().get(SimulatedImage.LISTEN_DELAY);
    try {
      return text == null ? null : Duration.parse(text);
    } catch (DateTimeParseException malformed) {
      throw new IllegalArgumentException(
          SimulatedImage.LISTEN_DELAY + " must be a duration such as PT6S", malformed);
    }
  }

  @Override
  public TaskId task() {
    return context.task().id();
  }

  @Override
  public void runUnder(TaskLease newLease) {
    lease = newLease;
    if (FenceLabels.isSingleWriter(context.service())) {
      newLease.follow(() -> armGuard(newLease));
      armGuard(newLease);
    }
  }

  /**
   * Simulates the guard of a single writer, which works while the agent is dead or paused. Other
   * fenced tasks stand for Java code, which has no guard.
   */
  private void armGuard(TaskLease current) {
    guard.cancel();
    guard = runtime.loop().schedule(current.untilKill(), () -> stop(Duration.ZERO));
  }

  /**
   * Returns whether the task still has an unexpired lease, which is its node's time-limited
   * permission to run the task. The result is what the task's own code would see.
   */
  boolean holdsLease() {
    return lease != null && lease.isHeld();
  }

  /** Returns whether the task has started, even if it has exited since. */
  boolean hasStarted() {
    return startedAt != null;
  }

  boolean wasAskedToStop() {
    return stopped != null;
  }

  boolean isRunning() {
    return startedAt != null && exit == null && !runtime.isPoweredOff();
  }

  /**
   * Returns whether the task has started and has begun to listen on its declared ports, even if it
   * has exited since.
   */
  boolean hasListened() {
    return startedAt != null && awaitedPorts().isEmpty();
  }

  @Override
  public List<Integer> awaitedPorts() {
    if (listenDelay == null
        || (startedAt != null && !runtime.loop().now().isBefore(startedAt.plus(listenDelay)))) {
      return List.of();
    }
    TreeSet<Integer> ports = new TreeSet<>(context.service().task().container().exposedPorts());
    context.service().endpoint().ports().stream()
        .filter(port -> port.protocol() == PortSpec.Protocol.TCP)
        .forEach(port -> ports.add(port.target()));
    return List.copyOf(ports);
  }

  void setHealthy(boolean healthy) {
    unhealthy = !healthy;
  }

  /** Checks whether the container belongs to the given runtime. */
  boolean isOf(SimulatedRuntime other) {
    return runtime.equals(other);
  }

  TaskContext context() {
    return context;
  }

  /** Returns the secrets and configs that the task can currently read. */
  List<TaskFile> files() {
    return replaced == null ? context.files() : replaced;
  }

  @Override
  public Optional<HealthCheck> imageHealth() {
    return Optional.ofNullable(behaviour.health());
  }

  @Override
  public CompletionStage<Void> prepare() {
    if (prepared == null) {
      prepared =
          neverStarts != null
              ? CompletableFuture.failedFuture(neverStarts)
              : after(behaviour.prepareDelay(), this::finishPrepare);
    }
    return prepared;
  }

  private CompletableFuture<Void> finishPrepare() {
    if (neverStarts == null && runtime.drawFailure(behaviour.prepareFailure())) {
      String image = context.service().task().container().image();
      neverStarts("simulated failure of the preparation", new Reason.Image(image, "simulated"));
    }
    return neverStarts != null ? CompletableFuture.failedFuture(neverStarts) : DONE;
  }

  @Override
  public CompletionStage<ContainerStatus> start() {
    if (started == null) {
      started =
          prepare()
              .thenCompose(_ -> after(behaviour.startDelay(), this::finishStart))
              .toCompletableFuture();
    }
    return started;
  }

  private CompletableFuture<ContainerStatus> finishStart() {
    if (neverStarts == null && runtime.drawFailure(behaviour.startFailure())) {
      neverStarts("simulated failure of the start", new Reason.StartFailed("simulated"));
    }
    if (neverStarts != null) {
      return CompletableFuture.failedFuture(neverStarts);
    }
    runtime.provideVolumes(context);
    startedAt = runtime.loop().now();
    runtime.started(this);
    if (behaviour.exitAfter() != null) {
      ownEnd = runtime.loop().schedule(behaviour.exitAfter(), () -> end(behaviour.exitCode(), ""));
    }
    return CompletableFuture.completedFuture(
        new ContainerStatus(
                "sim-" + task(), 1, null, context.service().task().container().exposedPorts(), null)
            .withPayloads(TaskFile.versions(context.files()))
            .withLocalVolumes(localVolumes()));
  }

  /**
   * Returns the targets of the local volumes, if the machine has a disk or the task is a single
   * writer.
   */
  private @Nullable List<String> localVolumes() {
    List<Mount> mounts = context.service().task().container().mounts();
    boolean single = FenceLabels.isSingleWriter(context.service());
    return single || (runtime.disk() != null && mounts.stream().anyMatch(Mount::isLocalData))
        ? mounts.stream()
            .filter(mount ->
                mount.isLocalData()
                    && (single ? mount.driverOptions().isEmpty() : !isShared(mount)))
            .map(Mount::target)
            .toList()
        : null;
  }

  /**
   * Treats the volumes of plugins and of network file systems as shared, and all folders as local.
   */
  private static boolean isShared(Mount mount) {
    return mount.type() == Mount.MountType.VOLUME
        && (!mount.isLocalData() || SharedStorage.isNetworkVolume(mount));
  }

  /**
   * Runs {@code step} after a simulated delay. Any slowdown that is configured for the runtime is
   * added to {@code delay}, and the step runs immediately if the sum is zero. The returned future
   * never completes if the machine loses power first.
   */
  private <T> CompletableFuture<T> after(
      @Nullable Duration delay, Supplier<CompletableFuture<T>> step) {
    if (runtime.isPoweredOff()) {
      return new CompletableFuture<>();
    }
    Duration stretched = runtime.withExtraDelay(delay);
    if (stretched == null || stretched.isZero()) {
      return step.get();
    }
    CompletableFuture<T> later = new CompletableFuture<>();
    runtime
        .loop()
        .schedule(
            stretched,
            () -> {
              if (!runtime.isPoweredOff()) {
                Callbacks.whenComplete(
                    step.get(),
                    (value, failure) -> {
                      if (failure == null) {
                        later.complete(value);
                      } else {
                        later.completeExceptionally(failure);
                      }
                    });
              }
            });
    return later;
  }

  private void neverStarts(String text, Reason reason) {
    TaskFailure failure = new TaskFailure(reason, text);
    neverStarts = failure;
    if (ended != null) {
      ended.completeExceptionally(failure);
    }
  }

  @Override
  public CompletionStage<Exit> exit() {
    if (ended == null) {
      ended = new CompletableFuture<>();
      if (exit != null) {
        ended.complete(exit);
      } else if (neverStarts != null) {
        ended.completeExceptionally(neverStarts);
      }
    }
    return ended;
  }

  /** Makes the task exit with the given code. Does nothing if the task is not running. */
  void end(int code, String message) {
    if (!isRunning()) {
      return;
    }
    ownEnd.cancel();
    forcedEnd.cancel();
    countCpu();
    exit = new Exit(code, false, message);
    if (ended != null) {
      ended.complete(exit);
    }
    if (stopped != null) {
      stopped.complete(null);
    }
  }

  /** Cancels the task's timers after a power loss, so that it never reports an exit. */
  void vanish() {
    ownEnd.cancel();
    forcedEnd.cancel();
  }

  @Override
  public CompletionStage<Void> stop(Duration grace) {
    if (runtime.isPoweredOff()) {
      return new CompletableFuture<>();
    }
    if (startedAt == null) {
      if (neverStarts == null) {
        neverStarts("stopped before start", new Reason.Stopped("stopped before it started"));
      }
      return DONE;
    }
    if (exit != null) {
      return DONE;
    }
    if (stopped == null) {
      stopped = new CompletableFuture<>();
      if (!grace.isZero()) {
        askToEnd();
      }
    }
    armKill(grace);
    return stopped;
  }

  private void askToEnd() {
    if (behaviour.ignoresStop()) {
      return;
    }
    Duration delay = runtime.withExtraDelay(behaviour.stopDelay());
    if (delay == null || delay.isZero()) {
      end(0, "");
    } else {
      ownEnd.cancel();
      ownEnd = runtime.loop().schedule(delay, () -> end(0, ""));
    }
  }

  private void armKill(Duration grace) {
    Instant at = runtime.loop().now().plus(grace);
    if (exit == null && (killAt == null || at.isBefore(killAt))) {
      killAt = at;
      forcedEnd.cancel();
      if (grace.isZero()) {
        end(KILLED, "killed");
      } else {
        forcedEnd = runtime.loop().schedule(grace, () -> end(KILLED, "killed"));
      }
    }
  }

  @Override
  public CompletionStage<Void> remove() {
    return stop(Duration.ZERO).thenRun(() -> runtime.forget(this));
  }

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    if (runtime.isPoweredOff()) {
      return new CompletableFuture<>();
    }
    Instant start = startedAt;
    Duration good = behaviour.unhealthyAfter();
    boolean healthy =
        start != null
            && exit == null
            && !unhealthy
            && !paused
            && !(probe instanceof Probe.Tcp tcp && awaitedPorts().contains(tcp.port()))
            && (good == null || runtime.loop().now().isBefore(start.plus(good)));
    return CompletableFuture.completedFuture(
        healthy ? new ProbeResult(true, 0, "") : new ProbeResult(false, 1, "simulated"));
  }

  /** Delivers no output, because a simulated task writes none. */
  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    if (options.follow()) {
      exit().whenComplete((_, _) -> sink.end());
    } else {
      sink.end();
    }
    return () -> {};
  }

  /** Completes with exit code 0 for every command, or fails if the task is not running. */
  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    String text = "task " + context.name() + " does not run";
    return isRunning()
        ? Interaction.of(CompletableFuture.completedFuture(0), () -> {})
        : Interaction.failed(new TaskFailure(new Reason.StartFailed(text), text));
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> news) {
    List<TaskFile> all = new ArrayList<>(news);
    for (TaskFile old : files()) {
      if (news.stream().noneMatch(file -> file.isInPlaceOf(old))) {
        all.add(old);
      }
    }
    replaced = List.copyOf(all);
    return DONE;
  }

  @Override
  public CompletionStage<Void> signal(String name) {
    return DONE;
  }

  /**
   * Accepts a connection to any port, unless the task is not running or does not listen on that
   * port yet. The connection carries no data and stays open until the client closes it.
   */
  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    if (!isRunning() || awaitedPorts().contains(port)) {
      return CompletableFuture.failedFuture(new ConnectException("Connection refused"));
    }
    try {
      streams.stdin().close();
      streams.stdout().close();
    } catch (IOException broken) {
      return CompletableFuture.failedFuture(broken);
    }
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    return CompletableFuture.completedFuture(Interaction.of(closed, () -> closed.complete(0)));
  }

  void setCpu(double newCores) {
    countCpu();
    cores = newCores;
  }

  private void countCpu() {
    Instant since = countedUntil != null ? countedUntil : startedAt;
    if (since != null && isRunning()) {
      Instant now = runtime.loop().now();
      cpuNanos += Math.round(cores * Duration.between(since, now).toNanos());
      countedUntil = now;
    }
  }

  @Override
  public CompletionStage<Usage> usage() {
    countCpu();
    return CompletableFuture.completedFuture(
        isRunning() ? new Usage(cpuNanos, memoryBytes, 1) : new Usage(cpuNanos, 0, 0));
  }

  @Override
  public CompletionStage<Location> locate(String source) {
    SimulatedDisk disk = runtime.disk();
    if (disk == null) {
      return ContainerAbilities.super.locate(source);
    }
    boolean exists =
        EngineVolumeNames.isFolder(source)
            || disk.volumes.containsKey(new Volumes.Held(context.scope(), source));
    return CompletableFuture.completedFuture(exists ? Location.LOCAL : Location.ABSENT);
  }

  /** Describes the task's data. The repository of the image stands for the image's own command. */
  @Override
  public CompletionStage<DataUse> dataUse() {
    ContainerSpec spec = context.service().task().container();
    return CompletableFuture.completedFuture(
        spec.mounts().isEmpty()
            ? DataUse.NONE
            : DataUse.of(
                context.service(),
                DataUse.program(
                    spec.command(), spec.args(), List.of(ImageNames.repository(spec.image()))),
                behaviour.volumes(),
                SimulatedContainer::isShared));
  }

  @Override
  public @Nullable Executor threads() {
    return null;
  }

  @Override
  public Archive read(String path) throws IOException {
    throw new IOException("a simulated task has no files");
  }

  @Override
  public void unpack(String folder, Archive files) throws IOException {
    throw new IOException("a simulated task has no files");
  }

  @Override
  public CompletionStage<?> pause() {
    paused = true;
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<?> resume() {
    paused = false;
    return CompletableFuture.completedFuture(null);
  }

  boolean isPaused() {
    return paused;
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
