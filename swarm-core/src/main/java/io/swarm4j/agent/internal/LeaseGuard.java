package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.os.internal.MarkedProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that the processes of a fenced task are killed when its lease and its grace period have
 * passed, even if this JVM or the container engine fails.
 *
 * <p>An instance passes each renewal to a {@link GuardProcess}. One worker thread replaces that
 * process if it fails, and also kills the task at the deadline, so either side is enough. When the
 * worker is interrupted, the process keeps its last deadline.
 *
 * <p>This class is also the node's answer to the question whether a guarded task may still write.
 * The task has ended only when {@link #finish} has seen that the kernel has none of its processes.
 * The guard of a container stays until {@link #dismissAll} is called or the container is removed,
 * and kills the container if it is started again. This class is thread-safe.
 */
public final class LeaseGuard {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
  private static final long POLL_MILLIS = 200;

  private final String name;
  private final Executor work;
  private final CompletableFuture<Void> killed = new CompletableFuture<>();
  private volatile @Nullable TaskLease lease;
  private volatile @Nullable Watch watch;

  /**
   * Creates a guard that does nothing until it has a lease and has been armed.
   *
   * @param name the task's name in messages
   */
  public LeaseGuard(String name, Executor work) {
    this.name = name;
    this.work = work;
  }

  /**
   * Checks whether this machine can guard the child processes of this JVM, by trying a guard. This
   * method blocks.
   */
  public static boolean supportsProcesses() {
    return GuardProcess.tryOne(ProcessHandle.current().pid());
  }

  /**
   * Checks whether this JVM can start a guard outside its own control group, by trying one. This
   * method blocks.
   *
   * @param engine the id of the engine's process
   */
  public static boolean supportsContainers(long engine) {
    List<Path> groups = GuardProcess.rootGroups();
    return !groups.isEmpty()
        && groups.stream().allMatch(Files::isWritable)
        && GuardProcess.tryOne(engine);
  }

  /** Returns the containers that have a guard on this machine, whichever process has started it. */
  public static List<MarkedProcesses> guardedContainers() {
    return GuardProcess.guardedContainers();
  }

  /** Checks whether a task has a guard on this machine, whichever process has started it. */
  public static boolean isGuarded(MarkedProcesses task) {
    return GuardProcess.shellsOf(task).findAny().isPresent();
  }

  /** Ends the guards that any process has started for a task, without killing the task. */
  public static void dismissAll(MarkedProcesses task) {
    GuardProcess.shellsOf(task).forEach(ProcessHandle::destroyForcibly);
  }

  /** Sets or replaces the task's lease. */
  public void runUnder(TaskLease newLease) {
    lease = newLease;
    newLease.follow(this::renew);
    renew();
  }

  private void renew() {
    Optional.ofNullable(watch).ifPresent(Watch::renew);
  }

  public boolean hasLease() {
    return lease != null;
  }

  /** Checks whether a guard has been started for the task, and has not been given up. */
  public boolean isArmed() {
    Watch present = watch;
    return present != null && !present.dismissed;
  }

  /**
   * Checks whether the task's main process lives. An exiting process can lose its mark before it
   * has closed its files.
   */
  public boolean hasMainProcess() {
    return Optional.ofNullable(watch)
        .map(present -> present.main)
        .filter(MarkedProcesses::isAlive)
        .isPresent();
  }

  /** Checks whether the task has a lease that has expired, so that it must not start. */
  public boolean hasExpired() {
    TaskLease present = lease;
    return present != null && !present.isHeld();
  }

  /**
   * Returns a stage that completes when the deadline has passed and the started task has no process
   * left.
   */
  public CompletionStage<Void> killed() {
    return killed;
  }

  /**
   * Starts to guard a task that has a lease. Call this blocking method before the task starts.
   *
   * @param starter the id of the process that starts the task, which is this JVM or an engine
   * @param required whether the task must not run without a guard
   * @throws TaskFailure if a required guard cannot be started
   */
  public void arm(MarkedProcesses task, long starter, boolean required) {
    Watch fresh = new Watch(task, starter, required);
    Watch former = watch;
    watch = fresh;
    if (former != null) {
      former.dismiss();
    }
    try {
      fresh.renew();
      fresh.startProcess();
      work.execute(fresh::supervise);
    } catch (IOException failure) {
      unavailable("its guard could not be started (" + failure.getMessage() + ")", required);
    }
  }

  /**
   * Fails a task that requires a guard, and logs a warning for any other task.
   *
   * @throws TaskFailure if the guard is required
   */
  public void unavailable(String why, boolean required) {
    if (required) {
      String text = "the single writer cannot run on this node, because " + why;
      throw new TaskFailure(new Reason.StartFailed(text), text);
    }
    dismiss();
    LOG.warn(
        "task={} is fenced, but keeps running if this JVM or its engine fails, because {}",
        name,
        why);
  }

  /** Records that the task has started, with the given id of its main process. */
  public void started(long pid) {
    Optional.ofNullable(watch).ifPresent(present -> present.started(pid));
  }

  /**
   * Kills the processes of a guarded task, and blocks until none is left. The guard then ends,
   * unless the task can be started again.
   */
  public void finish() throws InterruptedException {
    Watch present = watch;
    while (present != null && !present.isOver() && present.kill()) {
      present.awaitEnd();
    }
    retire();
  }

  /**
   * Records that the task has no process left. If it can be started again, the guard stays and
   * kills it then.
   */
  public void retire() {
    Optional.ofNullable(watch).ifPresent(Watch::retire);
  }

  /** Ends a guard that still supervises its task, without killing the task. */
  public void dismiss() {
    Optional.ofNullable(watch).ifPresent(Watch::dismiss);
  }

  /** The supervision of one set of processes. Its lock is never held while a process starts. */
  private final class Watch {
    private final MarkedProcesses task;
    private final long starter;
    private final boolean required;
    private volatile @Nullable GuardProcess process;
    private volatile @Nullable ProcessHandle main;
    private volatile long mainPid;
    private volatile String birth = "0";
    private volatile boolean dismissed;
    private volatile long deadline = -1;
    private final CountDownLatch over = new CountDownLatch(1);

    Watch(MarkedProcesses task, long starter, boolean required) {
      this.task = task;
      this.starter = starter;
      this.required = required;
    }

    void started(long pid) {
      // A host process may have dropped its marks already, but is still a child of this JVM.
      main =
          ProcessHandle.of(pid)
              .filter(found ->
                  task.includes(pid)
                      || (task.hasRelatives()
                          && found.parent().equals(Optional.of(ProcessHandle.current()))))
              .orElse(null);
      birth = main == null ? "0" : MarkedProcesses.birth(pid);
      mainPid = pid;
      renew();
    }

    synchronized void renew() {
      if (isOver()) {
        return;
      }
      try {
        // The clock is read first, so that a pause between the two readings shortens the deadline.
        long now = GuardProcess.now();
        if (deadline < 0 || now < deadline) {
          // The two ticks make up for rounding, so that the task never dies while it holds its
          // lease.
          deadline =
              Math.max(0, now + 2 + Objects.requireNonNull(lease).untilKill().toMillis() / 10);
        }
        if (process != null) {
          process.renew(deadline, mainPid, birth);
        }
      } catch (IOException failure) {
        LOG.warn("the guard of task={} keeps its former deadline", name, failure);
      }
    }

    void startProcess() throws IOException {
      GuardProcess fresh = GuardProcess.start(task, starter, deadline, mainPid);
      replace(fresh);
      renew();
      fresh.dismissOthers(task);
      if (dismissed) {
        dismiss();
      } else if (isOver()) {
        retire();
      }
    }

    private synchronized void replace(@Nullable GuardProcess next) {
      try {
        if (process != null) {
          process.detach();
        }
      } catch (IOException failure) {
        LOG.debug("the file of the guard of task={} could not be closed", name, failure);
      }
      process = next;
    }

    boolean isOver() {
      return over.getCount() == 0;
    }

    /** Waits until the supervision is over, or until the next check is due. */
    void awaitEnd() throws InterruptedException {
      var _ = over.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    void supervise() {
      try {
        while (!isOver()) {
          check();
          awaitEnd();
        }
      } catch (InterruptedException closing) {
        replace(null);
        Thread.currentThread().interrupt();
      }
    }

    private void check() {
      long now;
      try {
        now = GuardProcess.now();
      } catch (IOException failure) {
        // The shell still enforces the deadline, and a renewal that fails logs a warning.
        LOG.debug("the guard of task={} cannot be checked", name, failure);
        return;
      }
      try {
        GuardProcess present = process;
        if (now >= deadline) {
          boolean hasStarted = mainPid > 0;
          if (!kill() && hasStarted && !isOver()) {
            LOG.warn("task={} was killed by its guard, because its lease has ended", name);
            retire();
            killed.complete(null);
          }
        } else if (present != null && !present.works() && !isOver()) {
          LOG.warn("the guard of task={} has failed, and is replaced", name);
          startProcess();
        }
      } catch (IOException failure) {
        LOG.warn("task={} has no guard: {}", name, failure.getMessage());
        if (required) {
          kill();
        }
      }
    }

    /** Kills the task, and returns whether a process was left. */
    boolean kill() {
      ProcessHandle known = main;
      boolean lives = known != null && MarkedProcesses.isAlive(known);
      if (known != null && lives && task.hasRelatives()) {
        List<ProcessHandle> descendants;
        try {
          descendants = known.descendants().toList();
        } catch (RuntimeException noDescriptor) {
          LOG.debug("the processes of task={} cannot be listed", name, noDescriptor);
          return true;
        }
        known.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
      return task.kill() || lives;
    }

    void retire() {
      if (task.folder().isEmpty()) {
        dismiss();
        return;
      }
      synchronized (this) {
        over.countDown();
        try {
          if (process != null) {
            process.renew(0, GuardProcess.NO_PROCESS, "0");
          }
        } catch (IOException failure) {
          LOG.warn("the guard of task={} keeps its former deadline", name, failure);
        }
        replace(null);
      }
    }

    void dismiss() {
      dismissed = true;
      over.countDown();
      GuardProcess present;
      synchronized (this) {
        present = process;
        replace(null);
      }
      if (present != null) {
        present.dismiss();
      }
    }
  }
}
