package io.swarm4j.process;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.LastUsage;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.agent.internal.MountedShares;
import io.swarm4j.agent.internal.NetProbe;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.agent.internal.SteppedContainer;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.agent.internal.TaskConnection;
import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.ListeningSockets;
import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task of the {@link ProcessRuntime}: an operating system process together with all of its
 * descendants.
 *
 * <p>An instance owns the task's folders, log, control groups and main process. The lifecycle steps
 * that {@link SteppedContainer} defines run on the runtime's event loop and pass all blocking work
 * to worker threads, which is why the mutable fields are volatile.
 *
 * <p>The task ends when its main process exits, and any remaining processes are then killed. Unlike
 * a real container, the task shares the host's file system and network stack, so {@link
 * TaskLauncher} rewrites the paths and addresses in its command.
 */
final class ProcessContainer extends SteppedContainer
    implements ContainerAbilities, TaskLease.Holder, TaskStorage {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessContainer.class);
  private static final long LAST_OUTPUT_SECONDS = 2;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final long LAST_SAMPLE_MILLIS = 2_000;
  // The time limit for sampling the resource usage of a fenced task just before it is stopped. A
  // fenced task must never overlap with its replacement, so the sample must not delay the stop.
  private static final long FENCED_SAMPLE_MILLIS = 20;
  private static final int MAX_POLLS = 400;

  private static final Duration FIRST_PORT_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_PORT_INTERVAL = Duration.ofSeconds(2);

  private final TaskContext context;
  private final ProcessRuntime runtime;
  private final BlockingWork work;
  private final TaskFolder folder;
  private final TaskLog log;
  private final String mark;
  private final LeaseGuard guard;
  private final LastUsage lastUsage = new LastUsage();
  private final Set<Integer> openedPorts = ConcurrentHashMap.newKeySet();
  private volatile ProcessImages.@Nullable Entry image;
  private volatile @Nullable TaskCgroup cgroup;
  private volatile @Nullable TaskLauncher launch;
  private volatile @Nullable Process process;
  private volatile TaskExtension extension = TaskExtension.NONE;
  private volatile Consumer<Reason> progress = _ -> {};

  /** The latest pause or resumption, which the agent requests on its loop. */
  private CompletionStage<?> pausing = CompletableFuture.completedFuture(null);

  ProcessContainer(
      TaskContext context,
      ProcessRuntime runtime,
      Loop loop,
      BlockingWork work,
      TaskFolder folder,
      TaskLog log,
      String mark) {
    super(context.task().id(), context.name(), loop);
    this.context = context;
    this.runtime = runtime;
    this.work = work;
    this.folder = folder;
    this.log = log;
    this.mark = mark;
    this.guard = new LeaseGuard(context.name(), work);
  }

  @Override
  public void runUnder(TaskLease lease) {
    guard.runUnder(lease);
  }

  private ContainerSpec spec() {
    return context.service().task().container();
  }

  @Override
  protected CompletionStage<Void> doPrepare() {
    ProcessImages.Entry found = runtime.images().find(spec().image());
    if (found == null) {
      String text =
          "no such image: "
              + spec().image()
              + "; the process runtime has "
              + runtime.images().names();
      throw new TaskFailure(new Reason.Image(spec().image(), text), text);
    }
    image = found;
    return work.call(() -> {
      folder.create(context.files());
      extension = runtime.extend(context, folder);
      extension.onProgress(progress);
      image = found.withPorts(extension.ports(found.ports()));
      return null;
    });
  }

  @Override
  protected CompletionStage<ContainerStatus> doStart() {
    return work.call(this::launch).thenCompose(status -> awaitSignalReset(status, MAX_POLLS));
  }

  /**
   * Returns a stage that completes once the new process can receive signals. The process first
   * resets the signal handling that it inherited from the JVM, and may ignore signals until then.
   *
   * @param looks the maximum number of polls, after which the stage completes anyway
   */
  private CompletionStage<ContainerStatus> awaitSignalReset(ContainerStatus status, int looks) {
    if (looks == 0 || runtime.freshStart().hasResetSignals(status.pid())) {
      return CompletableFuture.completedFuture(status);
    }
    CompletableFuture<ContainerStatus> later = new CompletableFuture<>();
    loop().schedule(POLL_INTERVAL, () -> later.complete(status));
    return later.thenCompose(same -> awaitSignalReset(same, looks - 1));
  }

  private ContainerStatus launch() throws IOException {
    try {
      folder.createVolumes(spec().mounts());
      extension.starting();
      return startProcess();
    } finally {
      if (process == null) {
        guard.dismiss();

        // The process did not start. Releases the task's files, so that a replacement task can
        // acquire them.
        extension.close();
      }
    }
  }

  /** Checks the storage of a fenced task that is about to start, and starts its guard. */
  private void fence() {
    long self = ProcessHandle.current().pid();
    for (Mount mount : spec().mounts()) {
      if (FenceLabels.lists(context.service(), FenceLabels.USED, mount)) {
        MountedShares.requireData(mount, self, folderOf(mount));
      }
    }
    boolean required = FenceLabels.isSingleWriter(context.service());
    if (runtime.canGuard()) {
      guard.arm(
          MarkedProcesses.ofProcess(LimitMark.of(mark), MarkedProcess.VARIABLE + "=" + mark),
          self,
          required);
    } else {
      guard.unavailable("its guard needs Linux with prlimit, setsid, grep and sleep", required);
    }
    if (guard.hasExpired()) {
      throw refusal("the lease of the task expired before its start");
    }
  }

  private ContainerStatus startProcess() throws IOException {
    ProcessImages.Entry found = Objects.requireNonNull(image);
    Optional<TaskCgroup> group =
        runtime.limits(task().toString(), context.service().task().resources());
    cgroup = group.orElse(null);
    TaskLauncher plan =
        new TaskLauncher(context, found, folder, group, runtime.freshStart(), mark, extension);
    launch = plan;
    List<Path> groups = group.map(TaskCgroup::folders).orElse(List.of());
    new TaskRecord(0, "", mark, groups).write(folder.disk());
    if (guard.hasLease()) {
      fence();
    }
    Process started = plan.start();
    process = started;
    guard.started(started.pid());
    if (!extension.hasOwnNetwork() && context.names() instanceof Relays relays) {
      relays.calls(task(), () -> destinations(plan, started));
    }
    extension.started(started, LimitMark.of(mark));
    new TaskRecord(started.pid(), ProcFs.start(started.pid()).orElse(""), mark, groups)
        .write(folder.disk());
    CompletableFuture<Void> output =
        CompletableFuture.allOf(
            pump(started.getInputStream(), extension.output(log.writer(Stream.STDOUT))),
            pump(started.getErrorStream(), extension.output(log.writer(Stream.STDERR))));
    Callbacks.thenAccept(started.onExit(), done -> work.execute(() -> ended(done, output)));
    if (context.service().mode().isJob()) {
      LastUsage.follow(this, loop(), started::isAlive);
    }
    TreeSet<Integer> ports = new TreeSet<>(found.ports());
    ports.addAll(spec().exposedPorts());
    return new ContainerStatus(
            task().toString(),
            started.pid(),
            null,
            List.copyOf(ports),
            TaskAddresses.routed(context))
        .withLocalVolumes(localVolumes());
  }

  private @Nullable List<String> localVolumes() {
    long self = ProcessHandle.current().pid();
    // The programs of a Compose project do not keep their volumes in their node's folder.
    return FenceLabels.isSingleWriter(context.service())
            || (!ComposeProject.includes(context.service())
                && spec().mounts().stream().anyMatch(Mount::isLocalData))
        ? spec().mounts().stream()
            .filter(mount -> mount.isLocalData() && MountedShares.isLocal(self, folderOf(mount)))
            .map(Mount::target)
            .toList()
        : null;
  }

  @Override
  public CompletionStage<Location> locate(String source) {
    return work.call(() -> locate(folder.volumes().resolve(source).toAbsolutePath()));
  }

  private static Location locate(Path path) {
    if (Files.notExists(path)) {
      return Location.ABSENT;
    }
    return MountedShares.isLocal(ProcessHandle.current().pid(), path.toString())
        ? Location.LOCAL
        : Location.SHARED;
  }

  /** Reports the bind folders of an explicit {@code requires}. A process has no server's data. */
  @Override
  public CompletionStage<DataUse> dataUse() {
    return VolumeSharing.of(context.service()).required()
        ? work.call(() ->
            DataUse.of(
                context.service(),
                DataUse.program(spec().command(), spec().args(), List.of()),
                List.of(),
                mount -> locate(Path.of(folderOf(mount))) == Location.SHARED))
        : CompletableFuture.completedFuture(DataUse.NONE);
  }

  @Override
  public Executor threads() {
    return work;
  }

  @Override
  public Archive read(String path) throws IOException {
    return ProcessFiles.of(folder, spec().mounts(), extension.folders()).read(path);
  }

  @Override
  public void unpack(String target, Archive files) throws IOException {
    ProcessFiles.of(folder, spec().mounts(), extension.folders()).unpack(target, files);
  }

  @Override
  public CompletionStage<?> pause() {
    return signalNext("STOP");
  }

  @Override
  public CompletionStage<?> resume() {
    return signalNext("CONT").exceptionally(_ -> null);
  }

  private CompletionStage<Void> signalNext(String name) {
    CompletionStage<Void> sent = pausing.handle((_, _) -> name).thenCompose(this::signal);
    pausing = sent;
    return sent;
  }

  private String folderOf(Mount mount) {
    Path source = Path.of(String.valueOf(mount.source()));
    return (mount.isLocalData() ? folder.volumes().resolve(source) : source)
        .toAbsolutePath()
        .toString();
  }

  /**
   * Returns the addresses that the task is likely to connect to. Fault injection uses them to find
   * the traffic of the task. A native process cannot resolve the swarm's DNS names, so it gets its
   * destinations from its arguments and environment variables. The result contains those addresses,
   * and the peers of the task's open connections.
   */
  private Map<InetSocketAddress, String> destinations(TaskLauncher plan, Process leader) {
    Map<InetSocketAddress, String> all =
        new HashMap<>(extension.isServerOnly() ? Map.of() : plan.destinations());
    if (leader.isAlive()) {
      ListeningSockets.outgoingDestinations(ProcFs.sockets(runtime.tree().members(leader, mark)))
          .forEach(peer -> all.putIfAbsent(peer, "it has an open connection to that task"));
    }
    return all;
  }

  private CompletableFuture<Void> pump(InputStream from, OutputStream to) {
    return work.call(() -> {
      try (from;
          to) {
        from.transferTo(to);
      }
      return null;
    });
  }

  private void ended(Process leader, CompletableFuture<Void> output) {
    TaskCgroup group = cgroup;
    boolean abandoned = runtime.tree().killRemains(leader.pid(), mark);
    if (group != null) {
      List<Long> members = group.pids();
      runtime.tree().killAll(other -> members.contains(other.pid()));
    }
    try {
      guard.finish();
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return; // A process is left, so the fenced task must not count as ended.
    }
    extension.close();
    Objects.requireNonNull(launch).ended();
    awaitOutput(output);
    boolean outOfMemory = group != null && group.ranOutOfMemory();
    deleteSecretsAndConfigs();
    log.end();
    hasEnded(
        extension.explain(
            new Exit(leader.exitValue(), outOfMemory, outOfMemory ? "out of memory" : ""),
            abandoned));
  }

  private void awaitOutput(CompletableFuture<Void> output) {
    try {
      output.get(LAST_OUTPUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (Exception incomplete) {
      LOG.debug("task={} did not close its output", context.name(), incomplete);
    }
  }

  private void deleteSecretsAndConfigs() {
    try {
      folder.deleteSecretsAndConfigs();
    } catch (IOException failure) {
      LOG.warn(
          "the secrets and configs of task={} could not be deleted from {}",
          context.name(),
          folder.memory(),
          failure);
    }
  }

  @Override
  protected void askToEnd() {
    ProcessImages.Entry found = image;
    String own = found == null ? null : found.stopSignal();
    String wanted = spec().stopSignal() != null ? spec().stopSignal() : own;
    String signal = wanted == null ? "TERM" : wanted;
    ending(leader -> runtime.tree().signal(leader, signal));
  }

  @Override
  protected void forceToEnd() {
    ending(leader -> {
      try {
        runtime.tree().kill(leader, mark);
      } catch (IOException survivors) {
        LOG.warn("task={} could not be killed: {}", context.name(), survivors.getMessage());
      }
    });
  }

  private void ending(Consumer<Process> step) {
    Process leader = process;
    if (leader != null) {
      work.execute(() -> {
        sampleBeforeEnd();
        step.accept(leader);
      });
    }
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    return work.call(() -> {
      extension.close();
      log.close();
      TaskCgroup group = cgroup;
      if (group != null) {
        group.remove();
      }
      folder.delete();
      runtime.forget(this);
      return null;
    });
  }

  @Override
  public CompletionStage<Boolean> listensOn(int port, Duration timeout) {
    return work.callWithin(
        timeout,
        () -> {
          TaskLauncher plan = launch;
          if (plan == null) {
            return false;
          }
          InetSocketAddress own = plan.own(port);
          return extension.listensOn(port, own, () -> accepts(own, timeout));
        },
        () -> false);
  }

  private static boolean accepts(InetSocketAddress place, Duration timeout) {
    return ListeningSockets.include(place)
        .orElseGet(() -> NetProbe.tcp(place.getAddress(), place.getPort(), timeout).healthy());
  }

  @Override
  public void onPort(Consumer<Integer> listener) {
    Consumer<Integer> opened =
        port -> {
          openedPorts.add(port);
          listener.accept(port);
        };
    extension.onPort(opened);
    if (findsPorts()) {
      findPorts(opened, FIRST_PORT_INTERVAL);
    }
  }

  /**
   * Returns whether the runtime must poll to find out on which ports the task listens. That is
   * needed for a Docker Compose service that runs as a native process, because the Compose file
   * need not declare the ports and the process does not report them. Polling is possible only if
   * the task has its own IP address.
   */
  private boolean findsPorts() {
    return ComposeProject.includes(context.service())
        && !extension.hasOwnNetwork()
        && TaskAddresses.sharedBy(context) == null
        && !TaskAddresses.first(context).getHostAddress().equals("127.0.0.1");
  }

  /**
   * Polls the task's listening ports at growing intervals until there is at least one. Then calls
   * {@code opened} once for each port number. Runs on the event loop.
   */
  private void findPorts(Consumer<Integer> opened, Duration pause) {
    if (!isRunning()) {
      return;
    }
    Duration next = pause.compareTo(MAX_PORT_INTERVAL) < 0 ? pause.plus(pause.dividedBy(4)) : pause;
    var _ =
        work.call(() -> ListeningSockets.portsAt(TaskAddresses.first(context)))
            .thenAcceptAsync(
                ports -> {
                  ports.forEach(opened);
                  if (ports.isEmpty()) {
                    loop().schedule(pause, () -> findPorts(opened, next));
                  }
                },
                loop());
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  @Override
  public List<Integer> awaitedPorts() {
    TreeSet<Integer> ports = new TreeSet<>(Objects.requireNonNull(image).ports());
    ports.addAll(spec().exposedPorts());
    if (findsPorts()) {
      ports.addAll(openedPorts);
    }
    for (PortSpec port : context.service().endpoint().ports()) {
      if (port.protocol() == PortSpec.Protocol.TCP) {
        ports.add(port.target());
      }
    }
    return List.copyOf(ports);
  }

  @Override
  public Optional<HealthCheck> imageHealth() {
    ProcessImages.Entry found = image;
    return found == null ? Optional.empty() : found.health();
  }

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    TaskLauncher plan = launch;
    if (plan == null || !isRunning()) {
      return CompletableFuture.completedFuture(new ProbeResult(false, -1, "the task does not run"));
    }
    return work.callWithin(timeout, probing(plan, probe, timeout), () -> ProbeResult.late(timeout))
        .exceptionally(failure -> new ProbeResult(false, 1, String.valueOf(failure.getMessage())));
  }

  private Callable<ProbeResult> probing(TaskLauncher plan, Probe probe, Duration timeout) {
    return switch (probe) {
      case Probe.Http http -> {
        InetSocketAddress own = plan.own(http.port());
        yield () -> NetProbe.http(own.getAddress(), own.getPort(), http.path(), timeout);
      }
      case Probe.Tcp tcp -> {
        InetSocketAddress own = plan.own(tcp.port());
        yield () -> NetProbe.tcp(own.getAddress(), own.getPort(), timeout);
      }
      case Probe.Exec exec -> () -> beside(plan).probe(exec.command(), extension::redact);
      case Probe.Shell shell ->
          () -> beside(plan).probe(List.of("/bin/sh", "-c", shell.line()), extension::redact);
      case Probe.Callback callback -> () -> callback(callback.name());
      case Probe.Disabled _ -> () -> new ProbeResult(true, 0, "");
    };
  }

  private SideProcess beside(TaskLauncher plan) {
    return new SideProcess(plan, Objects.requireNonNull(process), runtime.tree(), work);
  }

  private ProbeResult callback(String name) throws Exception {
    HealthCallback found = runtime.callback(name);
    boolean healthy = found != null && found.isHealthy(context);
    String text =
        found == null ? "no callback is registered under the name " + name : "callback " + name;
    return new ProbeResult(healthy, healthy ? 0 : 1, text);
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    return log.read(options, sink);
  }

  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    TaskLauncher plan = launch;
    if (plan == null || !isRunning()) {
      return Interaction.failed(refusal("task " + context.name() + " does not run"));
    }
    if (!UnsupportedSettings.isOwnUser(spec.user())) {
      return Interaction.failed(
          refusal(
              "the process runtime cannot run commands as "
                  + spec.user()
                  + "; omit the user, or specify the user that runs this JVM"));
    }
    return beside(plan).start(spec, streams, loop());
  }

  /**
   * Attaches to the task. If the service keeps standard input open, the client's input is copied to
   * the main process, whose input remains open for the next client that attaches.
   */
  @Override
  public Interaction attach(ExecStreams streams) {
    Process leader = process;
    if (leader != null && spec().openStdin()) {
      work.execute(() -> SideProcess.copyInput(streams.stdin(), leader.getOutputStream()));
    }
    return super.attach(streams);
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    return work.call(() -> {
      folder.replace(files);
      return null;
    });
  }

  @Override
  public CompletionStage<Void> signal(String name) {
    return work.call(() -> {
      Process leader = process;
      if (leader != null && isRunning()) {
        switch (ProcessTree.signalName(name)) {
          case "STOP" -> runtime.tree().freeze(leader, mark);
          case "CONT" -> runtime.tree().thaw(leader, mark);
          case "KILL" -> runtime.tree().kill(leader, mark);
          default -> runtime.tree().signal(leader, name);
        }
      }
      return null;
    });
  }

  private static TaskFailure refusal(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }

  @Override
  public CompletionStage<ProcessTable> processes(List<String> options) {
    Process leader = process;
    return leader == null || !isRunning()
        ? CompletableFuture.failedFuture(refusal("task " + context.name() + " does not run"))
        : work.call(() -> ProcessTable.of(leader.toHandle()));
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    TaskLauncher plan = launch;
    if (plan == null || !isRunning()) {
      return CompletableFuture.failedFuture(refusal("task " + context.name() + " does not run"));
    }
    boolean known = openedPorts.contains(port) || awaitedPorts().contains(port);
    return work.call(() -> TaskConnection.openShared(plan.own(port), port, known, streams, work));
  }

  @Override
  public CompletionStage<Usage> usage() {
    Process leader = process;
    return leader == null || !leader.isAlive()
        ? CompletableFuture.completedFuture(lastUsage.ofEnded())
        : runtime.meter().measure(leader).thenApply(lastUsage::note);
  }

  /**
   * Takes a last sample of the task's resource usage, because the kernel discards these figures
   * when the process exits. Blocks for a limited time.
   */
  private void sampleBeforeEnd() {
    try {
      long limit = context.service().isFenced() ? FENCED_SAMPLE_MILLIS : LAST_SAMPLE_MILLIS;
      usage().toCompletableFuture().get(limit, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException late) {
      LOG.debug(
          "task={} is stopped without a final sample of its resource usage", context.name(), late);
    }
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
