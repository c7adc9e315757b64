package io.swarm4j.internal.workers;

import io.swarm4j.Call;
import io.swarm4j.Lease;
import io.swarm4j.Shard;
import io.swarm4j.Workers;
import io.swarm4j.agent.internal.CodeAdapter;
import io.swarm4j.agent.internal.StopState;
import io.swarm4j.agent.internal.Unwinding;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.internal.JobVariables;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the code of declared workers (the singletons, shards and jobs that an application
 * declares) to {@link JvmImage}s, so that the code runs as tasks.
 */
public final class WorkerImages {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private WorkerImages() {}

  public static JvmImage singleton(Workers.Code<Lease> code) {
    return new Image(CodeAdapter.originOf(code), continuous(task -> code.run(new TaskLease(task))));
  }

  public static JvmImage sharded(int count, Workers.Code<Shard> code) {
    return new Image(
        CodeAdapter.originOf(code), continuous(task -> code.run(new TaskShard(task, count))));
  }

  /** Returns an image that warns the first time that its code returns before its lease ends. */
  private static JvmImage continuous(JvmImage code) {
    AtomicBoolean warned = new AtomicBoolean();
    return task -> {
      code.run(task);
      if (!task.stopping() && !warned.getAndSet(true)) {
        LOG.warn(
            "worker {} has returned while it held its lease, so it will be started again and again;"
                + " end its code with lease.awaitEnd(), or declare it as a job or a schedule",
            task.name());
      }
    };
  }

  public static JvmImage scheduled(ServiceSpec spec, Workers.Code<Call> code) {
    Workers.Function silent =
        call -> {
          code.run(call);
          return null;
        };
    return new Image(CodeAdapter.originOf(code), task -> new TaskCall(task, spec).answer(silent));
  }

  public static JvmImage job(ServiceSpec spec, Workers.Function code) {
    return new Image(CodeAdapter.originOf(code), task -> new TaskCall(task, spec).answer(code));
  }

  /**
   * Returns an image that runs {@code image} once the gate is open, unless its task stops first.
   */
  public static JvmImage after(CountDownLatch gate, JvmImage image) {
    return new Delayed(gate, image);
  }

  /** Returns an image that runs a wrapper, and whose threads count as those of the wrapped code. */
  public static JvmImage wrapped(JvmImage code, JvmImage wrapper) {
    return new Wrapped(CodeAdapter.originOf(code), wrapper);
  }

  private record Wrapped(Class<?> origin, JvmImage wrapper) implements JvmImage, CodeAdapter {
    @Override
    public void run(JvmTask task) throws Exception {
      wrapper.run(task);
    }
  }

  private record Delayed(CountDownLatch gate, JvmImage image) implements JvmImage, CodeAdapter {
    @Override
    public void run(JvmTask task) throws Exception {
      if (gate.getCount() > 0) {
        try {
          gate.await();
        } catch (InterruptedException stopped) {
          // The runtime interrupts a task in order to stop it.
          return;
        }
        if (task.stopping()) {
          return;
        }
      }
      image.run(task);
    }

    @Override
    public Class<?> origin() {
      return CodeAdapter.originOf(image);
    }
  }

  private record Image(Class<?> origin, JvmImage code) implements JvmImage, CodeAdapter {

    /**
     * Runs the application's code for a singleton, shard or job. A failure is also written to the
     * application's log, because developers look there first.
     */
    @Override
    public void run(JvmTask task) throws Exception {
      try {
        code.run(task);
      } catch (Throwable failure) {
        if (!(failure instanceof Unwinding)) {
          log(task, failure);
        }
        throw failure;
      }
    }

    /** Logs a failure, except for that of a stopped singleton or shard, which often ends in one. */
    private static void log(JvmTask task, Throwable failure) {
      if (!mustEnd(task)) {
        LOG.error("worker {} has failed", task.name(), LoggedFailure.of(failure, task.env()));
      } else if (task.env(JobVariables.RUN).isPresent()) {
        LOG.warn(
            "worker {} was stopped before it had finished its run",
            task.name(),
            LoggedFailure.of(failure, task.env()));
      }
    }
  }

  private static boolean mustEnd(JvmTask task) {
    return task instanceof StopState state ? state.mustEnd() : task.stopping();
  }

  private static class TaskLease implements Lease {
    private final JvmTask task;
    private final long token;

    TaskLease(JvmTask task) {
      this.task = task;
      this.token = Long.parseLong(task.env("SWARM_FENCING_TOKEN").orElseThrow());
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public boolean isHeld() {
      return !mustEnd(task);
    }

    @Override
    public void awaitEnd() throws InterruptedException {
      if (task instanceof StopState state) {
        state.awaitMustEnd();
      } else {
        task.awaitStop();
      }
    }

    @Override
    public JvmTask task() {
      return task;
    }

    @Override
    public String toString() {
      return task.name() + " with token " + token;
    }
  }

  private static final class TaskShard extends TaskLease implements Shard {
    private final int index;
    private final int count;

    TaskShard(JvmTask task, int count) {
      super(task);
      this.index = ((SlotKey.Numbered) task.slot()).number() - 1;
      this.count = count;
    }

    @Override
    public int index() {
      return index;
    }

    @Override
    public int count() {
      return count;
    }
  }

  private static final class TaskCall extends TaskLease implements Call {
    private final CountDownLatch ending = new CountDownLatch(1);
    private final CountDownLatch returned = new CountDownLatch(1);
    private volatile boolean stopObserved;

    /** This build's defaults. The task has those of the newest build, which can lack some. */
    private final Map<String, String> defaults;

    TaskCall(JvmTask task, ServiceSpec declared) {
      super(task);
      this.defaults = declared.effectiveJob().parameters();
    }

    void answer(Workers.Function code) throws Exception {
      Thread own = Thread.currentThread();
      try {
        task().onStop(() -> letFinish(own));
        if (isHeld()) {
          String result = code.apply(this);
          if (!stopObserved && !(task() instanceof StopState state && state.isStopObserved())) {
            task().result(Objects.requireNonNullElse(result, ""));
          }
        }
      } finally {
        returned.countDown();
        ending.countDown();
      }
    }

    /**
     * Tells the job's code that it should stop, and then waits for the code to return. This method
     * runs as the task's stop hook.
     *
     * <p>The runtime interrupts a task only after its stop hooks have finished, so the wait gives
     * the code its full grace period. After an interrupt, there would be no way to tell whether the
     * code returned because it had finished its work.
     */
    private void letFinish(Thread code) {
      ending.countDown();
      try {
        // Skips the wait if this hook runs on the job's own thread, which would wait for itself.
        // That happens if the hook is registered after the task was told to stop, because the hook
        // then runs immediately.
        if (Thread.currentThread() != code) {
          returned.await();
        }
      } catch (InterruptedException killed) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public boolean isHeld() {
      boolean held = super.isHeld();
      if (!held) {
        stopObserved = true;
      }
      return held;
    }

    @Override
    public void awaitEnd() throws InterruptedException {
      try {
        ending.await();
      } catch (InterruptedException interrupted) {
        // A kill interrupts the code without running the stop hook.
        if (isHeld()) {
          throw interrupted;
        }
      }
      stopObserved = true;
    }

    @Override
    public int run() {
      return Integer.parseInt(task().env(JobVariables.RUN).orElseThrow());
    }

    @Override
    public String key() {
      return JobVariables.key(task().env());
    }

    @Override
    public Optional<Instant> due() {
      return task().env(JobVariables.DUE).map(Instant::parse);
    }

    @Override
    public String parameter(String name) {
      return task()
          .env(name)
          .filter(value -> !value.equals(JobVariables.ABSENT))
          .or(() -> Optional.ofNullable(defaults.get(name)))
          .orElseThrow(() ->
              new NotFoundException(
                  "task " + task().name() + " has no parameter " + name + "; declare it"));
    }
  }
}
