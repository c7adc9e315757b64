package io.swarm4j.agent.jvm;

import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.NetProbe;
import io.swarm4j.agent.internal.ProbeOutput;
import io.swarm4j.agent.internal.SteppedContainer;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.agent.internal.TaskConnection;
import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.agent.internal.UnknownImage;
import io.swarm4j.agent.jvm.JvmImages.Entry;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.os.internal.ListeningSockets;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.ThreadStarts;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@code Container} of the in-JVM runtime, which runs one task as Java code.
 *
 * <p>This class translates the agent's lifecycle steps (prepare, start, stop and remove) into calls
 * on a {@link LiveTask}, and implements probes, {@code exec}, signals and connections for that
 * task. It owns the task's log and, after the start, the {@code LiveTask}.
 *
 * <p>The lifecycle steps run on the runtime's event loop. Blocking work, such as a probe, runs on
 * the runtime's worker threads, and the task's code has its own threads. Java cannot kill a thread,
 * so a task whose threads ignore interrupts keeps running until the runtime is closed and abandons
 * it.
 */
final class JvmContainer extends SteppedContainer implements ContainerAbilities, TaskLease.Holder {
  /** How long a command may take to end after its interrupt. */
  private static final Duration COMMAND_END_LIMIT = Duration.ofSeconds(2);

  /**
   * How long to wait for the code to listen on its declared ports before the task is reported as
   * running anyway. The wait exists because a client that sees a running task may connect to it
   * immediately.
   */
  private static final Duration LISTEN_LIMIT = Duration.ofSeconds(1);

  /**
   * How often a new task checks whether the threads of the task that it replaces have ended. This
   * applies only to services that forbid the two tasks from running at the same time.
   */
  private static final Duration FENCE_POLL = Duration.ofMillis(100);

  private static final int KILLED = 137;

  /**
   * The maximum number of concurrent probes, which allows one probe for each kind of health check
   * that a task can have.
   */
  private static final int MAX_PROBES = 4;

  private final TaskContext context;
  private final JvmRuntime runtime;
  private final BlockingWork work;
  private final Time time;
  private final String threadName;
  private final TaskLog log;
  private final AtomicInteger probesRunning = new AtomicInteger();
  private volatile @Nullable Entry image;
  private volatile @Nullable LiveTask live;
  private volatile BooleanSupplier leaseHeld = () -> true;
  private volatile Consumer<String> onLinger = _ -> {};
  private volatile Consumer<Reason> onProgress = _ -> {};

  // The following fields are accessed only on the runtime's event loop.
  private final CompletableFuture<Void> slotFree = new CompletableFuture<>();
  private boolean lingers;
  private boolean abandoned;

  JvmContainer(
      TaskContext context,
      JvmRuntime runtime,
      Loop loop,
      BlockingWork work,
      Time time,
      String threadName,
      TaskLog log) {
    super(context.task().id(), context.name(), loop);
    this.context = context;
    this.runtime = runtime;
    this.work = work;
    this.time = time;
    this.threadName = threadName;
    this.log = log;
  }

  private ContainerSpec spec() {
    return context.service().task().container();
  }

  @Override
  protected CompletionStage<Void> doPrepare() {
    image = runtime.images().find(spec().image());
    if (image == null) {
      throw UnknownImage.failure(spec().image(), runtime.images().names());
    }
    awaitFreeSlot(null);
    return slotFree;
  }

  private void awaitFreeSlot(@Nullable TaskId told) {
    Optional<TaskId> predecessor =
        context.service().isFenced() && !slotFree.isDone()
            ? TaskThreads.predecessorOf(context.task())
            : Optional.empty();
    if (predecessor.isEmpty()) {
      slotFree.complete(null);
      return;
    }
    if (!predecessor.get().equals(told)) {
      onProgress.accept(new Reason.AwaitingPredecessor(predecessor.get()));
    }
    loop().schedule(FENCE_POLL, () -> awaitFreeSlot(predecessor.get()));
  }

  @Override
  protected void abandonPreparation() {
    slotFree.complete(null);
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    onProgress = listener;
  }

  @Override
  public void runUnder(TaskLease lease) {
    leaseHeld = lease::isHeld;
  }

  @Override
  protected CompletionStage<ContainerStatus> doStart() {
    Entry found = prepared();
    JvmImage code = entryPoint(found);
    TreeSet<Integer> ports = declaredPorts(found);
    List<Object> entryPoints = new ArrayList<>(found.commands().values());
    entryPoints.add(found.code());
    TaskThreads threads =
        new TaskThreads(
            time,
            runtime.scans(),
            threadName,
            new TaskCode(entryPoints),
            context.service().isFenced(),
            (own, others) ->
                runtime.remainingThreads().report(context.service().name(), own, others));
    LiveTask started =
        new LiveTask(
            context,
            args(),
            ports,
            log,
            time,
            threads,
            leaseHeld,
            work,
            context.service().isFenced() ? work : runtime.teardowns(),
            this::lingers,
            this::hasEnded);
    live = started;
    CompletableFuture<@Nullable Void> serving = started.start(code);
    Timer patience = loop().schedule(LISTEN_LIMIT, () -> serving.complete(null));
    return serving.thenApply(_ -> {
      patience.cancel();
      ports.addAll(started.ports());
      return new ContainerStatus(
          task().toString(),
          ProcessHandle.current().pid(),
          null,
          List.copyOf(ports),
          TaskAddresses.routed(context));
    });
  }

  /**
   * Returns the TCP ports on which the code is expected to listen, according to the image and the
   * service spec.
   */
  private TreeSet<Integer> declaredPorts(Entry found) {
    TreeSet<Integer> ports = new TreeSet<>(found.ports());
    ports.addAll(spec().exposedPorts());
    for (PortSpec port : context.service().endpoint().ports()) {
      if (port.protocol() == PortSpec.Protocol.TCP) {
        ports.add(port.target());
      }
    }
    return ports;
  }

  private Entry prepared() {
    Entry found = image;
    if (found == null) {
      throw new IllegalStateException("the container has not been prepared; call prepare first");
    }
    return found;
  }

  private JvmImage entryPoint(Entry found) {
    if (spec().command().isEmpty()) {
      return found.code();
    }
    String name = spec().command().getFirst();
    JvmCommand command = found.commands().get(name);
    if (command == null) {
      String text =
          "no such command: "
              + name
              + "; image "
              + spec().image()
              + " has "
              + found.commands().keySet();
      throw new TaskFailure(new Reason.StartFailed(text), text);
    }
    return task -> {
      ExecStreams streams = new ExecStreams(task.in(), task.out(), task.err());
      int code = command.run(task, task.args(), streams);
      if (code != 0) {
        task.exit(code);
      }
    };
  }

  /**
   * Returns the arguments for the task's code. These are the words of the spec's command except for
   * the first, followed by the spec's arguments.
   */
  private List<String> args() {
    List<String> all = new ArrayList<>(spec().command());
    if (!all.isEmpty()) {
      all.removeFirst();
    }
    all.addAll(spec().args());
    return List.copyOf(all);
  }

  @Override
  public void onLinger(Consumer<String> listener) {
    onLinger = listener;
  }

  private void lingers(String why) {
    onLinger.accept(why);
    loop()
        .execute(() -> {
          lingers = true;
          abandonIfLingering();
        });
  }

  /**
   * Stops waiting for threads of the task that do not end in time. Called when the runtime is
   * closed.
   */
  void abandon() {
    loop()
        .execute(() -> {
          abandoned = true;
          abandonIfLingering();
        });
  }

  private void abandonIfLingering() {
    LiveTask task = live;
    if (lingers && abandoned && task != null) {
      lingers = false;
      task.kill();
      work.execute(task::abandon);
    }
  }

  /**
   * Makes the task's sockets stop responding without closing them, to simulate a power failure. See
   * {@link Listeners#silence}.
   */
  AutoCloseable silence() {
    LiveTask task = live;
    return task == null || exit().toCompletableFuture().isDone() ? () -> {} : task.silence();
  }

  @Override
  protected void askToEnd() {
    ending(LiveTask::stop);
  }

  @Override
  protected void forceToEnd() {
    ending(LiveTask::kill);
    // A lease must also end in a JVM that cannot start a thread.
    loop().schedule(ThreadStarts.RETRY, () -> ending(LiveTask::interruptUnlessTearingDown));
  }

  @Override
  public boolean hasEndedUnasked(boolean exitedFirst) {
    LiveTask task = live;
    return task != null && task.hasEndedUnasked();
  }

  private void ending(Consumer<LiveTask> step) {
    LiveTask task = live;
    if (task != null) {
      step.accept(task);
    }
  }

  @Override
  protected CompletionStage<Void> doRemove() {
    log.close();
    runtime.forget(this);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void onPort(Consumer<Integer> listener) {
    LiveTask task = live;
    if (task != null) {
      task.onPort(listener);
    }
  }

  @Override
  public CompletionStage<Boolean> listensOn(int port, Duration timeout) {
    LiveTask task = live;
    if (task != null && task.ports().contains(port)) {
      return CompletableFuture.completedFuture(true);
    }
    return work.callWithin(
        timeout,
        () -> {
          InetSocketAddress own = TaskAddresses.own(context, port);
          return ListeningSockets.include(own)
              .orElseGet(() -> NetProbe.tcp(own.getAddress(), own.getPort(), timeout).healthy());
        },
        () -> false);
  }

  @Override
  public List<Integer> awaitedPorts() {
    LiveTask task = live;
    TreeSet<Integer> ports = declaredPorts(prepared());
    List<Integer> announced = task == null ? List.of() : task.ports();
    if (announced.containsAll(ports)) {
      return List.of();
    }
    ports.addAll(announced);
    return List.copyOf(ports);
  }

  /**
   * Returns the threads spawned by the task whose {@code Runnable} has finished, but which may
   * still be alive.
   */
  List<Thread> dyingThreads() {
    LiveTask task = live;
    return task == null ? List.of() : task.threads().dying();
  }

  @Override
  public Optional<HealthCheck> imageHealth() {
    Entry found = image;
    return found == null ? Optional.empty() : found.health();
  }

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    LiveTask task = live;
    if (task == null || !isRunning()) {
      return CompletableFuture.completedFuture(new ProbeResult(false, -1, "the task does not run"));
    }
    if (probesRunning.get() >= MAX_PROBES) {
      String text =
          "earlier probes have timed out but are still running; a probe must respond to interrupts";
      return CompletableFuture.completedFuture(new ProbeResult(false, -1, text));
    }
    return work.callWithin(
            timeout, counted(probing(task, probe, timeout)), () -> ProbeResult.late(timeout))
        .exceptionally(failure -> new ProbeResult(false, 1, String.valueOf(failure.getMessage())));
  }

  /**
   * Wraps a probe so that it is counted while it runs. The count limits how many threads can pile
   * up if a probe ignores interrupts.
   */
  private <T> Callable<T> counted(Callable<T> probe) {
    return () -> {
      probesRunning.incrementAndGet();
      try {
        return probe.call();
      } finally {
        probesRunning.decrementAndGet();
      }
    };
  }

  private Callable<ProbeResult> probing(LiveTask task, Probe probe, Duration timeout) {
    return switch (probe) {
      case Probe.Http http -> {
        InetSocketAddress own = TaskAddresses.own(context, http.port());
        yield () -> NetProbe.http(own.getAddress(), own.getPort(), http.path(), timeout);
      }
      case Probe.Tcp tcp -> {
        InetSocketAddress own = TaskAddresses.own(context, tcp.port());
        yield () -> NetProbe.tcp(own.getAddress(), own.getPort(), timeout);
      }
      case Probe.Exec exec -> () -> command(task, exec.command());
      case Probe.Shell shell -> () -> command(task, List.of("sh", "-c", shell.line()));
      case Probe.Callback callback -> () -> callback(task, callback.name());
      case Probe.Disabled _ -> () -> new ProbeResult(true, 0, "");
    };
  }

  private ProbeResult command(LiveTask task, List<String> command) throws Exception {
    ProbeOutput output = new ProbeOutput();
    int code =
        shell(task, new ExecStreams(InputStream.nullInputStream(), output, output)).run(command);
    return new ProbeResult(code == 0, code, output.text());
  }

  private JvmShell shell(JvmTask task, ExecStreams streams) {
    return new JvmShell(task, prepared().commands(), streams);
  }

  private ProbeResult callback(LiveTask task, String name) throws Exception {
    BooleanSupplier own = task.check(name);
    if (own != null) {
      return answer(own.getAsBoolean(), "callback " + name);
    }
    if (name.equals(JvmTask.SELF)) {
      return answer(task.unhealthyReason().isEmpty(), task.unhealthyReason());
    }
    HealthCallback registered = prepared().callbacks().get(name);
    HealthCallback found = registered != null ? registered : runtime.callback(name);
    return found == null
        ? answer(false, "no callback is registered under the name " + name)
        : answer(found.isHealthy(context), "callback " + name);
  }

  private static ProbeResult answer(boolean healthy, String text) {
    return new ProbeResult(healthy, healthy ? 0 : 1, text);
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    return log.read(options, sink);
  }

  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    LiveTask task = live;
    if (task == null || !isRunning()) {
      return Interaction.failed(refusal("task " + context.name() + " does not run"));
    }
    OutputStream err = spec.tty() ? streams.stdout() : streams.stderr();
    ExecStreams own = new ExecStreams(streams.stdin(), streams.stdout(), err);
    CompletableFuture<Integer> code = new CompletableFuture<>();
    AtomicBoolean killed = new AtomicBoolean();
    Thread thread =
        task.spawn(() -> {
          int result;
          try {
            result = shell(new CommandTask(task, spec), own).run(spec.command());
          } catch (ExitSignal asked) {
            result = 0;
          } catch (Throwable failure) {
            result = 1;
          }
          code.complete(killed.get() ? KILLED : result);
        });
    Runnable end =
        () -> {
          if (!code.isDone() && killed.compareAndSet(false, true)) {
            thread.interrupt();
            Timer late =
                loop()
                    .schedule(
                        COMMAND_END_LIMIT,
                        () ->
                            code.completeExceptionally(
                                refusal("the command's thread ignores its interrupt")));
            Callbacks.whenComplete(code, (_, _) -> late.cancel());
          }
        };
    return Interaction.of(code.minimalCompletionStage(), end);
  }

  /**
   * Attaches streams to the task. Their input is forwarded to the task's standard input, which
   * stays open for clients that attach later.
   */
  @Override
  public Interaction attach(ExecStreams streams) {
    LiveTask task = live;
    if (task != null && spec().openStdin()) {
      work.execute(() -> task.input().takeFrom(streams.stdin()));
    }
    return super.attach(streams);
  }

  @Override
  public CompletionStage<Void> replaceFiles(List<TaskFile> files) {
    LiveTask task = live;
    if (task != null) {
      task.replaceFiles(files);
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> signal(String name) {
    LiveTask task = live;
    try {
      if (task != null) {
        task.signal(name);
      }
    } catch (TaskFailure refused) {
      return CompletableFuture.failedFuture(refused);
    }
    return CompletableFuture.completedFuture(null);
  }

  private static TaskFailure refusal(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }

  @Override
  public CompletionStage<ProcessTable> processes(List<String> options) {
    return CompletableFuture.completedFuture(
        ProcessTable.of(ProcessHandle.current().pid(), spec().image()));
  }

  @Override
  public CompletionStage<Interaction> connect(int port, ExecStreams streams) {
    LiveTask task = live;
    if (task == null || !isRunning()) {
      return CompletableFuture.failedFuture(refusal("task " + context.name() + " does not run"));
    }
    boolean known = task.ports().contains(port) || declaredPorts(prepared()).contains(port);
    return work.call(() ->
        TaskConnection.openShared(TaskAddresses.own(context, port), port, known, streams, work));
  }

  @Override
  public CompletionStage<Usage> usage() {
    LiveTask task = live;
    if (task == null) {
      return CompletableFuture.completedFuture(new Usage(0, 0, 0));
    }
    // The agent needs the final usage at once, and the teardown measures the threads anyway.
    return task.isEnding()
        ? CompletableFuture.completedFuture(task.threads().lastUsage())
        : task.threads().usage();
  }
}
