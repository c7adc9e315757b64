package io.swarm4j.agent.jvm;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a task ends only when its threads have ended, and that stopping it affects no other
 * threads.
 */
@Timeout(60)
@Tag("slow")
class TaskThreadsTest {
  private final RealTime time = new RealTime();
  private final CompletableFuture<String> lingers = new CompletableFuture<>();
  private final CompletableFuture<Thread> worker = new CompletableFuture<>();
  private final Semaphore release = new Semaphore(0);
  private final AtomicBoolean interrupted = new AtomicBoolean();
  private final ExecutorService applicationPool = newPool();
  private ExecutorService lazyPool;
  private Thread lazyThread;
  private JvmRuntime runtime;
  private boolean fenced = true;

  enum End {
    STOP,
    KILL,
    RETURN,
    CRASH,
    EXIT
  }

  enum Start {
    SPAWN,
    THREAD,
    NAMED_DAEMON,
    THREAD_OF_A_THREAD,
    OWNED_EXECUTOR,
    EXECUTOR_WITH_HOOK,
    TIMER_WITH_HOOK
  }

  @AfterEach
  void close() {
    release.release(100);
    applicationPool.shutdown();
    runtime.close();
  }

  private Container start(JvmImage code) throws Exception {
    runtime = JvmRuntime.create(time, JvmImages.builder().image("app", code).build());
    TestTask task = TestTask.of(ContainerSpec.of("app"));
    Container container = runtime.create((fenced ? task.fenced() : task).context());
    container.onLinger(lingers::complete);
    await(container.start());
    return container;
  }

  /** Runs {@code begin} in a task, and then ends the task. */
  private Container run(JvmImage begin, End end) throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    Container container =
        start(task -> {
          begin.run(task);
          begun.countDown();
          switch (end) {
            case STOP, KILL -> task.awaitStop();
            case CRASH -> throw new IllegalStateException("crash");
            case EXIT -> task.exit(3);
            case RETURN -> {}
          }
        });
    begun.await();
    if (end == End.STOP || end == End.KILL) {
      container.stop(Duration.ofSeconds(end == End.STOP ? 30 : 0));
    }
    return container;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, SECONDS);
  }

  private void note() {
    worker.complete(Thread.currentThread());
  }

  private void waitForInterrupt() {
    note();
    try {
      release.acquire();
    } catch (InterruptedException expected) {
      interrupted.set(true);
      Thread.currentThread().interrupt();
    }
  }

  private void ignoreInterrupts() {
    note();
    release.acquireUninterruptibly();
  }

  private void startWorker(JvmTask task, Start start) throws Exception {
    switch (start) {
      case SPAWN -> task.spawn(this::waitForInterrupt);
      case THREAD -> new Thread(this::waitForInterrupt).start();
      case NAMED_DAEMON -> {
        Thread daemon = new Thread(this::waitForInterrupt, "poller");
        daemon.setDaemon(true);
        daemon.start();
      }
      case THREAD_OF_A_THREAD ->
          new Thread(() -> new Thread(this::waitForInterrupt).start()).start();
      case OWNED_EXECUTOR -> poll(task.own(Executors.newScheduledThreadPool(2)));
      case EXECUTOR_WITH_HOOK -> {
        ScheduledExecutorService pool = Executors.newSingleThreadScheduledExecutor();
        task.onStop(pool::shutdownNow);
        poll(pool);
      }
      case TIMER_WITH_HOOK -> {
        Timer timer = new Timer();
        task.onStop(timer::cancel);
        timer.schedule(
            new TimerTask() {
              @Override
              public void run() {
                note();
              }
            },
            0,
            20);
      }
    }
    worker.get();
  }

  private void poll(ScheduledExecutorService pool) {
    var _ = pool.scheduleAtFixedRate(this::note, 0, 20, MILLISECONDS);
  }

  static Stream<Arguments> ways() {
    return Stream.of(Start.values())
        .flatMap(start -> Stream.of(End.values()).map(end -> Arguments.of(start, end)));
  }

  @ParameterizedTest
  @MethodSource("ways")
  void threadsOfAFencedTaskEndWithTheTask(Start start, End end) throws Exception {
    await(run(task -> startWorker(task, start), end).exit());

    assertThat(await(worker).isAlive()).isFalse();
  }

  @ParameterizedTest
  @MethodSource("ways")
  void unfencedTaskEndsOnlyThreadsThatItSpawnedOwnsOrHooked(Start start, End end) throws Exception {
    fenced = false;

    await(run(task -> startWorker(task, start), end).exit());

    Thread thread = await(worker);
    if (List.of(Start.THREAD, Start.NAMED_DAEMON, Start.THREAD_OF_A_THREAD).contains(start)) {
      assertThat(thread.isAlive() && !thread.isInterrupted()).isTrue();
    } else {
      thread.join(); // A hook only asks the thread to stop, so wait for it.
    }
  }

  enum OwnPool {
    DEFAULT_FACTORY,
    NAMING_FACTORY,
    FROM_A_METHOD,
    PASSED_ON,
    OF_A_HELPER,
    FOR_A_FUTURE
  }

  private final class Poller {
    final ExecutorService pool = newPool();

    void start() {
      pool.execute(TaskThreadsTest.this::waitForInterrupt);
    }
  }

  private static ExecutorService newPool() {
    return Executors.newCachedThreadPool(work -> new Thread(work, "named"));
  }

  private ExecutorService occupy(ExecutorService pool) {
    pool.execute(this::waitForInterrupt);
    return pool;
  }

  private ExecutorService startPool(OwnPool way) {
    return switch (way) {
      case DEFAULT_FACTORY -> {
        ExecutorService pool = Executors.newFixedThreadPool(2);
        pool.execute(this::waitForInterrupt);
        yield pool;
      }
      case NAMING_FACTORY -> {
        ExecutorService pool = Executors.newFixedThreadPool(2, work -> new Thread(work, "own"));
        applicationPool.execute(() -> {});
        pool.execute(this::waitForInterrupt);
        yield pool;
      }
      case FROM_A_METHOD -> {
        ExecutorService pool = newPool();
        pool.execute(this::waitForInterrupt);
        yield pool;
      }
      case OF_A_HELPER -> {
        Poller poller = new Poller();
        poller.start();
        yield poller.pool;
      }
      case FOR_A_FUTURE -> {
        ExecutorService pool = newPool();
        CompletableFuture.runAsync(this::waitForInterrupt, pool);
        yield pool;
      }
      default -> occupy(newPool());
    };
  }

  @ParameterizedTest
  @EnumSource
  void workOnAnExecutorThatAFencedTaskCreatedEndsWithTheTask(OwnPool way) throws Exception {
    CompletableFuture<ExecutorService> pool = new CompletableFuture<>();

    await(
        run(
                task -> {
                  pool.complete(startPool(way));
                  worker.get();
                },
                End.STOP)
            .exit());

    assertThat(interrupted).isTrue();
    await(pool).shutdown();
  }

  enum Shared {
    POOL,
    POOL_BESIDE_AN_OWN_ONE,
    POOL_OF_A_HELPER,
    LAZY_POOL,
    LAZY_THREAD,
    STATIC_SCHEDULER,
    STATIC_TIMER
  }

  private static final class StaticScheduler {
    static final ScheduledExecutorService POOL = Executors.newScheduledThreadPool(1);
  }

  private static final class StaticTimer {
    static final Timer TIMER = new Timer();
  }

  private ExecutorService lazyPool() {
    if (lazyPool == null) {
      lazyPool = Executors.newCachedThreadPool();
    }
    return lazyPool;
  }

  private void startLazyThread() {
    if (lazyThread == null) {
      lazyThread = new Thread(this::waitForInterrupt);
      lazyThread.start();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFencedTaskLeavesSharedThreadsAloneThatItWasFirstToUse(Shared way) throws Exception {
    Poller poller = new Poller();
    JvmImage code =
        task -> {
          switch (way) {
            case POOL -> occupy(applicationPool);
            case POOL_BESIDE_AN_OWN_ONE -> {
              ExecutorService own = task.own(newPool());
              own.execute(() -> {});
              applicationPool.execute(this::waitForInterrupt);
            }
            case POOL_OF_A_HELPER -> poller.start();
            case LAZY_POOL -> lazyPool().execute(this::waitForInterrupt);
            case LAZY_THREAD -> startLazyThread();
            case STATIC_SCHEDULER -> StaticScheduler.POOL.execute(this::waitForInterrupt);
            case STATIC_TIMER ->
                StaticTimer.TIMER.schedule(
                    new TimerTask() {
                      @Override
                      public void run() {
                        waitForInterrupt();
                      }
                    },
                    0);
          }
          worker.get();
        };

    await(run(code, End.KILL).exit());

    assertThat(interrupted).isFalse();
    assertThat(await(worker).isAlive()).isTrue();
    poller.pool.shutdown();
    lazyPool().shutdown();
    if (way == Shared.STATIC_SCHEDULER) {
      StaticScheduler.POOL.shutdown();
    } else if (way == Shared.STATIC_TIMER) {
      StaticTimer.TIMER.cancel();
    }
  }

  @Test
  void anOwnThreadIsRememberedAmongThousandsOfLaterOnes() throws Exception {
    JvmImage code =
        task -> {
          startWorker(task, Start.THREAD);
          for (int i = 0; i < 2500; i++) {
            var _ = new Thread(() -> {});
          }
        };

    await(run(code, End.STOP).exit());

    assertThat(interrupted).isTrue();
  }

  @Test
  void aFencedTaskLeavesAThreadOfAnotherGroupAlone() throws Exception {
    ThreadGroup application = Thread.currentThread().getThreadGroup();
    JvmImage code =
        task -> {
          new Thread(application, this::waitForInterrupt, "mailer").start();
          worker.get();
        };

    await(run(code, End.KILL).exit());

    assertThat(await(worker).isAlive() && !await(worker).isInterrupted()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"KILL", "CRASH"})
  void aThreadThatIgnoresInterruptsIsNamedAndKeepsItsTaskFromEnding(End end) throws Exception {
    Container container =
        run(
            task -> {
              new Thread(this::ignoreInterrupts, "billing-query").start();
              worker.get();
            },
            end);

    assertThat(await(lingers)).contains("billing-query", "TaskThreadsTest.ignoreInterrupts");
    assertThat(container.exit().toCompletableFuture()).isNotDone();
    release.release();
    assertThat(await(container.exit()).code()).isEqualTo(end == End.KILL ? 137 : 1);
  }

  @Test
  void anExecutorThatNothingEndsIsNamedWithTheRemedy() throws Exception {
    CompletableFuture<ScheduledExecutorService> pool = new CompletableFuture<>();
    Container container =
        run(
            task -> {
              pool.complete(Executors.newSingleThreadScheduledExecutor());
              var _ = pool.get().schedule(this::note, 3600, SECONDS);
            },
            End.STOP);

    assertThat(await(lingers)).contains("pool-", "JvmTask.own");
    await(pool).shutdownNow();
    await(container.exit());
  }

  @Test
  void workOnAnOwnedExecutorCountsWhereverItsThreadsComeFrom() throws Exception {
    ExecutorService foreignThreads = Executors.newSingleThreadExecutor();
    Container container =
        run(
            task -> {
              task.own(foreignThreads).execute(this::ignoreInterrupts);
              worker.get();
            },
            End.STOP);

    assertThat(await(lingers)).contains("has not terminated");
    release.release();
    await(container.exit());
    assertThat(foreignThreads.isTerminated()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"STOP", "KILL"})
  void threadsThatServeOthersAreNeitherAwaitedNorInterrupted(End end) throws Exception {
    ExecutorService ofTheHost = Executors.newSingleThreadExecutor();
    List<ExecutorService> ofALibrary = new ArrayList<>();
    List<Future<?>> foreign = new ArrayList<>();
    FutureTask<Void> never = new FutureTask<>(() -> null);
    Container container =
        run(
            task -> {
              foreign.add(ofTheHost.submit(this::waitForInterrupt));
              foreign.add(ForkJoinPool.commonPool().submit(this::waitForInterrupt));
              FutureTask<Void> ofTheSwarm = new FutureTask<>(this::waitForInterrupt, null);
              time.newThreads("swarm").newThread(ofTheSwarm).start();
              foreign.add(ofTheSwarm);
              ofALibrary.add(Executors.newCachedThreadPool());
              ofALibrary.add(
                  Executors.newScheduledThreadPool(1, job -> new Thread(job, "cleaner")));
              for (ExecutorService pool : ofALibrary) {
                pool.submit(() -> {}).get();
              }
              foreign.add(
                  ((ScheduledExecutorService) ofALibrary.get(1)).schedule(never, 3600, SECONDS));
              var _ = HttpClient.newHttpClient();
              CompletableFuture.runAsync(
                      () -> {}, CompletableFuture.delayedExecutor(1, MILLISECONDS, Runnable::run))
                  .get();
            },
            end);

    await(container.exit());

    assertThat(foreign).hasSize(4).noneMatch(Future::isDone);
    for (ExecutorService pool : ofALibrary) {
      assertThat(pool.submit(() -> "works").get()).isEqualTo("works");
      pool.shutdownNow();
    }
    ofTheHost.shutdown();
  }

  @ParameterizedTest
  @ValueSource(strings = {"awaitStop", "stopping", "hook"})
  void killedCodeDoesNotCleanUp(String way) throws Exception {
    AtomicBoolean saved = new AtomicBoolean();
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    Container container =
        start(task -> {
          task.own(() -> closed.complete(true));
          if (way.equals("hook")) {
            task.onStop(() -> saved.set(true));
          }
          note();
          while (way.equals("stopping") && !task.stopping()) {
            Thread.onSpinWait();
          }
          if (!way.equals("stopping")) {
            task.awaitStop();
          }
          saved.set(true);
        });
    await(worker);

    await(container.signal("KILL"));

    assertThat(await(container.exit()).code()).isEqualTo(137);
    assertThat(closed).isCompleted();
    assertThat(saved).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"STOP", "SIGSTOP", "stop", "19", "TSTP"})
  void aSignalThatWouldFreezeItIsRefused(String signal) throws Exception {
    Container container = start(JvmTask::awaitStop);

    assertThatThrownBy(() -> await(container.signal(signal)))
        .hasMessageContaining("cannot be frozen");
  }

  @Test
  void cpuTimeOfThreadsThatHaveEndedStaysCounted() throws Exception {
    long nanos = MILLISECONDS.toNanos(30);
    Runnable compute =
        () -> {
          while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < nanos) {
            Thread.onSpinWait();
          }
        };
    Container container =
        start(task -> {
          task.spawn(compute).join();
          new Thread(
                  () -> {
                    compute.run();
                    ignoreInterrupts();
                  })
              .start();
          task.awaitStop();
        });
    Thread plain = await(worker);

    assertThat(await(container.usage()).cpuNanos()).isGreaterThanOrEqualTo(2 * nanos);
    release.release();
    plain.join();
    assertThat(await(container.usage()).cpuNanos()).isGreaterThanOrEqualTo(2 * nanos);
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void aTaskWhoseSpawnedThreadsEndPromptlyNeedsNoStackDump(End end) throws Exception {
    long before = StackDumps.SHARED.count();
    long begin = time.nanoTime();

    await(run(task -> startWorker(task, Start.SPAWN), end).exit());

    // On a stalled machine, the task counts as lingering after a second, and is then described.
    if (time.nanoTime() - begin < SECONDS.toNanos(1)) {
      assertThat(StackDumps.SHARED.count()).isEqualTo(before);
    }
  }

  @Test
  void aFencedTaskWaitsForThreadsThatEachStartTheNextAndEnd() throws Exception {
    CountDownLatch hops = new CountDownLatch(3000);
    // The other threads make a scan last long enough for a handover.
    for (int i = 0; i < 1000; i++) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try {
              hops.await();
            } catch (InterruptedException _) {
              Thread.currentThread().interrupt();
            }
          });
    }
    Container container = run(_ -> relay(hops), End.KILL);

    await(container.exit());

    assertThat(hops.getCount()).isZero();
  }

  private static void relay(CountDownLatch hops) {
    hops.countDown();
    if (hops.getCount() > 0) {
      new Thread(() -> relay(hops)).start();
    }
  }

  @Test
  void aTaskThatIsNotFencedCostsTwoScansAndRunsOnlyItsAcceptLoopOnAVirtualThread()
      throws Exception {
    fenced = false;
    CompletableFuture<InetSocketAddress> server = new CompletableFuture<>();
    CompletableFuture<ThreadGroup> group = new CompletableFuture<>();
    Container container =
        start(task -> {
          InetSocketAddress free;
          try (ServerSocket probe = new ServerSocket(0, 1, task.address())) {
            free = new InetSocketAddress(task.address(), probe.getLocalPort());
          }
          task.serve(free.getPort(), _ -> note());
          group.complete(Thread.currentThread().getThreadGroup());
          server.complete(free);
          task.awaitStop();
        });
    try (Socket client = new Socket()) {
      client.connect(await(server));
      Thread handler = await(worker);
      assertThat(handler.isVirtual()).isFalse();
      assertThat(client.getInputStream().read()).isEqualTo(-1);
      handler.join();
    }
    assertThat(runtime.scans().count()).isZero();
    assertThat(await(group).activeCount()).as("the platform threads").isOne();

    container.stop(Duration.ofSeconds(30));
    await(container.exit());
    assertThat(await(container.usage()).processes()).isZero();
    assertThat(runtime.scans().count()).isEqualTo(2);
  }
}
