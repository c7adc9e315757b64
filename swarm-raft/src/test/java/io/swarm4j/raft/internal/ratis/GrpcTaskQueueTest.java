package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrpcTaskQueueTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private volatile boolean shortage;
  private final ThreadPoolExecutor pool =
      (ThreadPoolExecutor) Executors.newCachedThreadPool(this::newThread);
  private final GrpcTaskQueue tasks = new GrpcTaskQueue(pool);
  private final CyclicBarrier pair = new CyclicBarrier(2);

  private Thread newThread(Runnable work) {
    if (shortage) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return new Thread(work);
  }

  /** Submits a task that blocks until a second one runs. */
  private Future<?> submitHalfOfPair() {
    return pool.submit(() -> pair.await());
  }

  @AfterEach
  void stopPool() {
    pool.shutdownNow();
  }

  @Test
  void aBlockedTaskDoesNotDelayAnother() {
    Future<?> first = submitHalfOfPair();

    assertThat(submitHalfOfPair()).succeedsWithin(LIMIT);
    assertThat(first).succeedsWithin(LIMIT);
  }

  @Test
  void eachTaskGetsAThreadAfterTheShortage() {
    shortage = true;
    Future<?> first = submitHalfOfPair();
    Future<?> second = submitHalfOfPair();
    tasks.retry();
    assertThat(first).isNotDone();

    shortage = false;
    tasks.retry();

    assertThat(first).succeedsWithin(LIMIT);
    assertThat(second).succeedsWithin(LIMIT);
  }

  @Test
  void anExistingThreadRunsTheGrpcTaskQueueDuringTheShortage() throws Exception {
    Future<?> busy = submitHalfOfPair();
    shortage = true;
    Future<?> waiting = pool.submit(() -> {});

    pair.await();

    assertThat(busy).succeedsWithin(LIMIT);
    assertThat(waiting).succeedsWithin(LIMIT);
  }

  @Test
  void aPoolThatIsShutDownStillRejectsTasks() {
    pool.shutdown();

    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void closingRestoresThePool() {
    tasks.close();
    shortage = true;

    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
    assertThat(pool.getRejectedExecutionHandler())
        .isInstanceOf(ThreadPoolExecutor.AbortPolicy.class);
  }
}
