package io.swarm4j.agent.jvm;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.internal.StopState;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Check;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One execution of a Java image, and the implementation of {@link JvmTask} that its code receives.
 * This class owns the task's threads, resources, ports, standard streams and outcome.
 *
 * <p>The outcome is decided by the first of these events: the code returns, the code throws an
 * exception, the code calls {@link #exit}, or the task is killed. A {@link Teardown} then runs on a
 * worker thread of the runtime. The task has ended when the teardown is complete.
 *
 * <p>The task's threads and the runtime call this class concurrently, so its mutable state is
 * guarded by one lock. Java cannot kill a thread, so a kill is cooperative. A kill closes the
 * task's resources, interrupts its threads, and makes {@link #stopping} and {@link #awaitStop}
 * throw an {@link ExitSignal}.
 */
final class LiveTask implements JvmTask, StopState {
  private static final Logger LOG = LoggerFactory.getLogger(LiveTask.class);
  private static final int TERMINATED = 143;
  private static final int KILLED = 137;

  /**
   * The size limit of a result, which is small because every manager stores the result for as long
   * as it keeps the job run.
   */
  private static final int MAX_RESULT_BYTES = 16 * 1024;

  /** The signals that terminate a process unless it handles them. */
  private static final Set<String> TERMINATING_SIGNALS = Set.of("INT", "QUIT", "TERM");

  /** The signals that suspend a process unless it handles them. */
  private static final Set<String> SUSPENDING_SIGNALS = Set.of("TSTP", "TTIN", "TTOU");

  private static final Map<String, String> NUMBERED =
      Map.of("1", "HUP", "2", "INT", "3", "QUIT", "9", "KILL", "15", "TERM", "19", "STOP");

  private final TaskContext context;
  private final List<String> args;
  private final BooleanSupplier leaseHeld;
  private final Executor work;
  private final Executor orderly;
  private final Consumer<String> lingering;
  private final Consumer<Exit> ended;
  private final TaskStdio stdio;

  private final Object lock = new Object();
  private final Map<String, BooleanSupplier> checks = new LinkedHashMap<>();

  private final Map<String, List<Runnable>> signalHooks = new LinkedHashMap<>();
  private final PayloadFiles files;
  private final Listeners listeners;
  private final Peers peers;
  private final OwnedResources resources;
  private final TaskThreads threads;
  private final Teardown teardown;
  private @Nullable Thread main;
  private @Nullable Exit outcome;
  private @Nullable Payload result;
  private String unhealthy = "";
  private boolean stopping;
  private boolean stopObserved;
  private boolean endedUnasked;
  private boolean awaitsStop;
  private boolean finished;
  private final AtomicBoolean tearingDown = new AtomicBoolean();

  /**
   * Creates a task that has not been started yet.
   *
   * @param awaitedPorts the ports on which the task must listen before it counts as serving
   * @param leaseHeld reports whether the node's lease to run the task is still valid. It is polled,
   *     because the request to stop the task may arrive late after the lease has expired
   * @param work the executor that runs the blocking steps of stopping the task
   * @param orderly runs the teardown unless the task is killed, and may delay it
   * @param lingering receives a description of the threads that keep the task from ending
   * @param ended receives the task's outcome, exactly once
   */
  LiveTask(
      TaskContext context,
      List<String> args,
      Set<Integer> awaitedPorts,
      TaskLog log,
      Time time,
      TaskThreads threads,
      BooleanSupplier leaseHeld,
      Executor work,
      Executor orderly,
      Consumer<String> lingering,
      Consumer<Exit> ended) {
    this.context = context;
    this.files = new PayloadFiles(context);
    this.listeners = new Listeners(this, context, awaitedPorts);
    this.peers = new Peers(context);
    this.resources = new OwnedResources(context.name());
    this.threads = threads;
    this.teardown =
        new Teardown(
            context.name(),
            time,
            threads,
            resources,
            context.service().task().container().effectiveStopGrace());
    this.args = args;
    this.stdio = new TaskStdio(log);
    this.leaseHeld = leaseHeld;
    this.work = work;
    this.orderly = orderly;
    this.lingering = lingering;
    this.ended = ended;
  }

  /**
   * Starts the task's code on a new thread.
   *
   * @return a future that completes when the task listens on all its declared ports, or when it has
   *     ended
   */
  CompletableFuture<@Nullable Void> start(JvmImage code) {
    synchronized (lock) {
      try {
        main = threads.spawn(() -> setOutcome(run(code)));
      } catch (OutOfMemoryError noThread) {
        setOutcome(
            new Exit(
                1, false, "the JVM cannot start a thread for the task: " + noThread.getMessage()));
      }
    }
    return listeners.serving();
  }

  private Exit run(JvmImage code) {
    try {
      code.run(this);
      return new Exit(0, false, "");
    } catch (ExitSignal signal) {
      return new Exit(0, false, "");
    } catch (OutOfMemoryError full) {
      printIfPossible(full);
      return new Exit(KILLED, true, String.valueOf(full.getMessage()));
    } catch (Throwable failure) {
      if (isEnding()) {
        return new Exit(TERMINATED, false, "");
      }
      failure.printStackTrace(err());
      return new Exit(1, false, failure + Remedies.of(failure));
    }
  }

  private void printIfPossible(OutOfMemoryError full) {
    try {
      full.printStackTrace(err());
    } catch (OutOfMemoryError stillFull) {
      // The task must get its outcome, even without a stack trace.
    }
  }

  /**
   * Sets the outcome of the task and starts the teardown, unless an outcome has already been set.
   */
  private void setOutcome(Exit plain) {
    Exit exit;
    synchronized (lock) {
      exit = plain.code() == 0 ? new Exit(0, false, "", plain.reason(), result) : plain;
      boolean unasked = !teardown.isKilled() && !stopping && leaseHeld.getAsBoolean();
      boolean endedByItself = unasked || (!teardown.isKilled() && exit.result() != null);
      stopping = true;
      lock.notifyAll();
      if (outcome != null) {
        return;
      }
      outcome = exit;
      endedUnasked = unasked;
      if (endedByItself && context.service().mode().isJob()) {
        threads.releaseUnspawned();
      }
    }
    (teardown.isKilled() ? work : orderly).execute(() -> tearDown(exit));
  }

  private void tearDown(Exit exit) {
    if (tearingDown.getAndSet(true)) {
      return;
    }
    try {
      stdio.closeInput();
      teardown.run(this::lingers);
      end(exit);
    } catch (InterruptedException runtimeClosed) {
      abandon();
    }
  }

  private void lingers(String why) {
    listeners.serving().complete(null);
    lingering.accept(why);
  }

  private void end(Exit exit) {
    synchronized (lock) {
      if (finished) {
        return;
      }
      finished = true;
    }
    listeners.serving().complete(null);
    listeners.end();
    stdio.closeOutput();

    ended.accept(exit);
  }

  /**
   * Asks the task's code to stop, by running its stop hooks and then waking or interrupting its
   * main thread.
   */
  void stop() {
    synchronized (lock) {
      if (stopping) {
        return;
      }
      stopping = true;
      List<Runnable> hooks = teardown.takeHooks();
      if (hooks.isEmpty()) {
        wakeMain();
      } else {
        try {
          teardown.startCleanup(() -> {
            hooks.forEach(Runnable::run);
            wakeMain();
          });
        } catch (OutOfMemoryError noThread) {
          teardown.postpone(() -> hooks.forEach(Runnable::run));
          wakeMain();
        }
      }
    }
  }

  private void wakeMain() {
    synchronized (lock) {
      // Interrupts the main thread, unless it is waiting in awaitStop, where notifyAll wakes it.
      // awaitStop takes the same lock, so the main thread cannot begin to wait between this check
      // and the interrupt.
      if (!awaitsStop && main != null) {
        main.interrupt();
      }
      lock.notifyAll();
    }
  }

  private void runHook(Runnable hook) {
    try {
      hook.run();
    } catch (ExitSignal asked) {
      LOG.debug("a stop hook of task={} ended the task", name());
    } catch (RuntimeException | Error fault) {
      fault.printStackTrace(err());
    }
  }

  /** Kills the task without an orderly stop, as far as that is possible for Java threads. */
  void kill() {
    synchronized (lock) {
      Exit queued = teardown.isKilled() || tearingDown.get() ? null : outcome;
      teardown.kill();
      setOutcome(new Exit(KILLED, false, ""));
      if (queued != null) {
        work.execute(
            () -> tearDown(queued)); // A kill does not wait for the teardowns of other tasks.
      }
    }
  }

  /** Interrupts the threads of a killed task whose teardown has not got a thread of its own. */
  void interruptUnlessTearingDown() {
    if (!tearingDown.get()) {
      teardown.interruptSpawned(new HashSet<>());
    }
  }

  /**
   * Reports the task as ended even if some of its threads are still running. Called when the
   * runtime is closed.
   */
  void abandon() {
    Exit exit;
    synchronized (lock) {
      if (finished) {
        return;
      }
      exit = outcome;
    }
    String left = teardown.describe();
    if (!left.isEmpty()) {
      threads.markAbandoned(context.task());
      LOG.warn(
          "task={} is left behind, because its runtime is closed while its threads still run: {}",
          name(),
          left);
    }
    end(exit == null ? new Exit(KILLED, false, "") : exit);
  }

  /**
   * Makes the task's sockets stop responding without closing them, to simulate a power failure. See
   * {@link Listeners#silence}.
   */
  AutoCloseable silence() {
    return listeners.silence();
  }

  TaskThreads threads() {
    return threads;
  }

  /** Returns the ports on which the task listens. */
  List<Integer> ports() {
    return listeners.ports();
  }

  /**
   * Registers a listener that is notified of each port that the task has already opened, and of
   * each port that it opens later.
   */
  void onPort(Consumer<Integer> listener) {
    listeners.onPort(listener);
  }

  /**
   * Returns the health callback that the task's code has registered under a name, or null if there
   * is none.
   */
  @Nullable BooleanSupplier check(String name) {
    synchronized (lock) {
      return checks.get(name);
    }
  }

  /**
   * Returns the reason that the task's code passed to {@link #unhealthy}, or an empty string if the
   * task is healthy.
   */
  String unhealthyReason() {
    synchronized (lock) {
      return unhealthy;
    }
  }

  @Override
  public TaskId id() {
    return context.task().id();
  }

  @Override
  public String name() {
    return context.name();
  }

  @Override
  public SlotKey slot() {
    return context.task().slot();
  }

  @Override
  public String hostname() {
    return context.hostname();
  }

  @Override
  public Map<String, String> env() {
    return context.env();
  }

  @Override
  public List<String> args() {
    return args;
  }

  @Override
  public String workingDir() {
    String dir = context.service().task().container().workingDir();
    return dir == null ? "/" : dir;
  }

  @Override
  public Optional<String> user() {
    return Optional.ofNullable(context.service().task().container().user());
  }

  @Override
  public List<InetAddress> addresses() {
    return TaskAddresses.of(context);
  }

  @Override
  public List<ServerSocketChannel> listenAll(int port) throws IOException {
    return listeners.listenAll(port);
  }

  @Override
  public void serve(int port, ConnectionHandler handler) throws IOException {
    listeners.serve(port, handler);
  }

  @Override
  public InetSocketAddress bindAddress(int port) throws IOException {
    PortMap shared = TaskAddresses.sharedBy(context);
    return shared == null
        ? new InetSocketAddress(address(), port)
        : shared.reserve(TaskAddresses.assigned(context), port);
  }

  @Override
  public InetSocketAddress reach(String host, int port) throws IOException {
    return peers.reach(host, port);
  }

  @Override
  public Socket connect(String host, int port) throws IOException {
    InetSocketAddress server = peers.forOneConnection(host, port);
    // Own the socket before connecting, so that the end of the task aborts the attempt.
    Socket socket = own(new Socket());
    try {
      socket.connect(server);
      return socket;
    } catch (IOException failure) {
      disown(socket);
      socket.close();
      throw failure;
    }
  }

  @Override
  public void listening(int port) {
    listeners.listening(port);
  }

  @Override
  public List<InetAddress> resolveAll(String host) throws UnknownHostException {
    return peers.resolve(host);
  }

  /** Returns the pipe through which attached clients write to the task's standard input. */
  TaskInput input() {
    return stdio.input();
  }

  @Override
  public InputStream in() {
    boolean open = context.service().task().container().openStdin();
    return open ? stdio.input().stream() : InputStream.nullInputStream();
  }

  @Override
  public PrintStream out() {
    return stdio.output(Stream.STDOUT);
  }

  @Override
  public PrintStream err() {
    return stdio.output(Stream.STDERR);
  }

  @Override
  public byte[] secret(String target) {
    return files.secret(target);
  }

  @Override
  public byte[] config(String target) {
    return files.config(target);
  }

  @Override
  public boolean stopping() {
    synchronized (lock) {
      unwindIfKilled();
      boolean ends = mustEnd();
      stopObserved |= ends;
      return ends;
    }
  }

  @Override
  public boolean isStopObserved() {
    synchronized (lock) {
      return stopObserved;
    }
  }

  @Override
  public boolean mustEnd() {
    synchronized (lock) {
      return stopping || !leaseHeld.getAsBoolean();
    }
  }

  /** Checks whether the code ended before any request to stop, and while it held its lease. */
  boolean hasEndedUnasked() {
    synchronized (lock) {
      return endedUnasked;
    }
  }

  /** Returns whether the task has been asked to stop or already has an outcome. */
  boolean isEnding() {
    synchronized (lock) {
      return stopping;
    }
  }

  /**
   * Throws an {@link ExitSignal} on the task's own threads if the task has been killed. This keeps
   * the code from mistaking a kill for an orderly stop and running its cleanup.
   */
  private void unwindIfKilled() {
    if (teardown.isKilled()
        && threads.isCurrent()
        && !teardown.isCleanupThread(Thread.currentThread())) {
      throw ExitSignal.forCurrentThread(KILLED);
    }
  }

  @Override
  public void awaitStop() throws InterruptedException {
    synchronized (lock) {
      awaitMustEnd();
      stopObserved = true;
      unwindIfKilled();
    }
  }

  @Override
  public void awaitMustEnd() throws InterruptedException {
    synchronized (lock) {
      boolean isMain = Thread.currentThread() == main;
      awaitsStop |= isMain;
      try {
        while (!stopping) {
          lock.wait();
        }
        if (isMain) {
          // A stop request also interrupts the main thread. Clear that interrupt, in case it was
          // sent before this method was called.
          Thread.interrupted();
        }
      } catch (InterruptedException interrupted) {
        if (!stopping) {
          awaitsStop &= !isMain;
          throw interrupted;
        }
      }
    }
  }

  @Override
  public void onStop(Runnable hook) {
    if (!teardown.addHook(() -> runHook(hook))) {
      hook.run();
    }
  }

  @Override
  public void onSignal(String signal, Runnable hook) {
    synchronized (lock) {
      signalHooks.computeIfAbsent(signalName(signal), _ -> new ArrayList<>()).add(hook);
    }
  }

  @Override
  public void onFileChange(Runnable hook) {
    files.onChange(hook);
  }

  /**
   * Delivers a signal to the hooks that the task's code has registered. Without a hook, a signal
   * that would terminate a process stops the task.
   *
   * @throws TaskFailure if the signal would suspend a process, which is not possible for threads
   */
  void signal(String signal) {
    String name = signalName(signal);
    List<Runnable> hooks;
    synchronized (lock) {
      hooks = List.copyOf(signalHooks.getOrDefault(name, List.of()));
    }
    if (name.equals("KILL")) {
      kill();
      return;
    } else if (name.equals("STOP") || (hooks.isEmpty() && SUSPENDING_SIGNALS.contains(name))) {
      String text =
          "task "
              + name()
              + " is Java code, whose threads cannot be frozen: signal "
              + name
              + " needs a task that is a process or a container";
      throw new TaskFailure(new Reason.StartFailed(text), text);
    } else if (hooks.isEmpty() && TERMINATING_SIGNALS.contains(name)) {
      stop();
    }
    hooks.forEach(this::spawn);
  }

  /**
   * Normalizes a signal name or number, so that {@code kill}, {@code SIGKILL} and {@code 9} all
   * become {@code KILL}.
   */
  private static String signalName(String signal) {
    String name = signal.toUpperCase(Locale.ROOT);
    return name.startsWith("SIG") ? name.substring(3) : NUMBERED.getOrDefault(name, name);
  }

  /**
   * Replaces the task's secrets and configs with new versions, and runs the hooks that watch for
   * such changes.
   */
  void replaceFiles(List<TaskFile> news) {
    files.replace(news).forEach(this::spawn);
  }

  @Override
  public <T extends AutoCloseable> T own(T resource) {
    resources.own(resource);
    return resource;
  }

  /**
   * Forgets an owned resource that has already been closed, so that it is not closed again when the
   * task ends.
   */
  void disown(AutoCloseable closed) {
    resources.disown(closed);
  }

  @Override
  public Thread spawn(Runnable code) {
    return interruptIfOver(threads.spawn(() -> guarded(code)));
  }

  /**
   * Runs a loop that accepts connections on a virtual thread, which no scan of threads has to
   * visit.
   */
  void spawnAcceptLoop(Runnable loop) {
    interruptIfOver(threads.spawnVirtual("accept", () -> guarded(loop)));
  }

  private Thread interruptIfOver(Thread thread) {
    synchronized (lock) {
      if (outcome != null) {
        thread.interrupt();
      }
    }
    return thread;
  }

  private void guarded(Runnable code) {
    try {
      code.run();
    } catch (ExitSignal asked) {
      LOG.debug("a thread of task={} was terminated, because the task is exiting", name());
    } catch (Throwable failure) {
      if (!isEnding()) {
        failure.printStackTrace(err());
      }
    }
  }

  @Override
  public void health(String name, BooleanSupplier check) {
    synchronized (lock) {
      checks.put(name, check);
    }
  }

  @Override
  public void healthy() {
    unhealthy("");
  }

  @Override
  public void unhealthy(String why) {
    synchronized (lock) {
      unhealthy = why;
    }
  }

  @Override
  public void result(String text) {
    Payload answer = Payload.of(text);
    Check.of("JvmTask")
        .that(
            answer.size() <= MAX_RESULT_BYTES,
            "result",
            answer.size() + " bytes",
            "at most " + MAX_RESULT_BYTES + " bytes; store more elsewhere, and return its address")
        .orThrow();
    synchronized (lock) {
      result = answer;
    }
  }

  @Override
  public void exit(int code) {
    setOutcome(new Exit(code, false, ""));
    throw ExitSignal.forCurrentThread(code);
  }
}
