package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.internal.ThreadStarts;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.FastThreadLocal;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.GlobalEventExecutor;
import org.apache.ratis.util.BatchLogger;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeoutTimer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the static threads of Ratis and its gRPC when their last user has closed. These threads
 * would keep the class loader of an undeployed application in memory.
 *
 * <p>Ratis never stops the timers of its {@link TimeoutTimer}. This class cancels them, and makes
 * Ratis create new ones on demand. The timeouts that are still pending belong to closed servers.
 *
 * <p>gRPC never shuts down its default executor, because each TLS connection to a server takes a
 * reference that is never returned. This class lets the idle threads of that executor end at once.
 * While the executor is in use, its tasks {@linkplain GrpcTaskQueue wait} if no thread can be
 * started.
 */
public final class SharedThreads {
  private static final Logger LOG = LoggerFactory.getLogger(SharedThreads.class);
  private static final long KEEP_ALIVE_MILLIS = 60_000;

  private static int users;
  private static @Nullable Fields fields;
  private static @Nullable ThreadPoolExecutor grpcExecutor;
  private static volatile @Nullable GrpcTaskQueue grpcTasks;

  private record Fields(Field timers, Field value, Field batches) {}

  private SharedThreads() {}

  /**
   * Registers a user of Ratis, and returns an action that the user must run once when it closes.
   */
  public static synchronized Runnable use() {
    if (users++ == 0 && fields == null) {
      resolveFields();
    }
    setKeepAlive(KEEP_ALIVE_MILLIS);
    return SharedThreads::release;
  }

  /** Registers a user of gRPC or Ratis that opens connections, as {@link #use} does. */
  public static synchronized Runnable useWithGrpc() {
    if (grpcExecutor == null
        && SharedResourceHolder.get(GrpcUtil.SHARED_CHANNEL_EXECUTOR)
            instanceof ThreadPoolExecutor pool) {
      grpcExecutor = pool;
    }
    // The pool is reconfigured only once, even if several class loaders share it.
    if (grpcExecutor != null
        && grpcExecutor.getRejectedExecutionHandler() instanceof ThreadPoolExecutor.AbortPolicy) {
      grpcTasks = new GrpcTaskQueue(grpcExecutor);
    }
    return use();
  }

  /**
   * Removes the thread-local state of Netty from the calling thread. Call this method after running
   * Netty's code on a thread of the application, such as the one that deploys it.
   */
  public static void leaveCallingThread() {
    FastThreadLocal.removeAll();
  }

  /**
   * Starts the threads that gRPC's executor and Netty's global executor have tried to start in
   * vain. Netty never tries again, and each later shutdown of an event loop in this JVM would wait
   * for its timeout.
   */
  static void startMissing() {
    GrpcTaskQueue tasks = grpcTasks;
    if (tasks != null) {
      tasks.retry();
    }
    Field ofNetty = RatisInternals.resolve().shortages.threadOfNetty;
    try {
      if (ofNetty != null
          && ofNetty.get(GlobalEventExecutor.INSTANCE) instanceof Thread thread
          && thread.getState() == Thread.State.NEW) {
        ThreadStarts.tryStart(thread);
      }
    } catch (IllegalAccessException | IllegalThreadStateException startedMeanwhile) {
      LOG.debug("the thread of Netty's global executor is left alone", startedMeanwhile);
    }
  }

  private static synchronized void release() {
    if (--users > 0) {
      return;
    }
    GrpcTaskQueue tasks = grpcTasks;
    grpcTasks = null;
    if (tasks != null) {
      tasks.close();
    }
    setKeepAlive(1);
    cancelTimers();
  }

  private static void setKeepAlive(long millis) {
    if (grpcExecutor != null) {
      grpcExecutor.setKeepAliveTime(millis, TimeUnit.MILLISECONDS);
    }
  }

  private static void resolveFields() {
    try {
      fields =
          new Fields(
              RatisInternals.open(TimeoutTimer.class.getDeclaredField("timers")),
              RatisInternals.open(MemoizedSupplier.class.getSuperclass().getDeclaredField("value")),
              RatisInternals.open(BatchLogger.class.getDeclaredField("LOG_CACHE")));
    } catch (NoSuchFieldException | RuntimeException inaccessible) {
      warnOfTimers(inaccessible);
    }
  }

  private static void cancelTimers() {
    if (fields == null) {
      return;
    }
    try {
      Field value = fields.value();
      for (Object supplier : (List<?>) fields.timers().get(TimeoutTimer.getInstance())) {
        if (value.get(supplier) instanceof Timer timer) {
          value.set(supplier, null);
          timer.cancel();
        }
      }
      // A cancelled timeout would have removed its batch of log messages, which refers to a server.
      ((Map<?, ?>) fields.batches().get(null)).clear();
    } catch (ReflectiveOperationException | RuntimeException inaccessible) {
      warnOfTimers(inaccessible);
    }
  }

  private static void warnOfTimers(Exception cause) {
    LOG.warn(
        "the timer threads of Ratis cannot be stopped, so they keep this class loader in memory;"
            + " use the version of Ratis that Swarm4J depends on",
        cause);
  }
}
