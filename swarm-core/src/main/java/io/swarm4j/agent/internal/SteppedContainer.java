package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A base class for {@link Container} implementations that enforces the order of the lifecycle
 * steps. Each step runs at most once, a stop may arrive during any step, and nothing starts after a
 * stop.
 *
 * <p>This class owns the stages of the steps and the timer for the grace period. Its state is
 * confined to one loop, so subclasses need no locks to order their steps. In return, the abstract
 * methods are called on that loop and must not block. The public methods may be called from any
 * thread.
 */
public abstract class SteppedContainer implements Container {
  private static final Logger LOG = LoggerFactory.getLogger(SteppedContainer.class);

  private final TaskId task;
  private final String name;
  private final Loop loop;
  private final CompletableFuture<Void> prepared = new CompletableFuture<>();
  private final CompletableFuture<ContainerStatus> started = new CompletableFuture<>();
  private final CompletableFuture<Exit> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final CompletionStage<Exit> endedView = ended.minimalCompletionStage();
  private CompletableFuture<Void> preparation = CompletableFuture.completedFuture(null);
  private boolean prepareAsked;
  private boolean startAsked;
  private boolean launched;
  private boolean removeAsked;
  private boolean forced;
  private @Nullable MonotonicTime endBy;
  private Timer force = Timer.NONE;
  private volatile boolean running;

  /**
   * Creates a container for a task that has not been prepared yet.
   *
   * @param name the task's name in log messages
   * @param loop the loop on which all steps run
   */
  protected SteppedContainer(TaskId task, String name, Loop loop) {
    this.task = task;
    this.name = name;
    this.loop = loop;
  }

  /**
   * Marks this container as already prepared and started, for a task that was adopted from a
   * previous run of the node. Call this method before the container is visible to other threads,
   * typically in the constructor.
   */
  protected final void resume(ContainerStatus status) {
    prepareAsked = true;
    startAsked = true;
    launched = true;
    running = true;
    prepared.complete(null);
    started.complete(status);
  }

  /**
   * Sets up everything that the task needs in order to start. This method is called at most once.
   */
  protected abstract CompletionStage<Void> doPrepare();

  /**
   * Called if the task is stopped while {@link #doPrepare} is in progress, so that the preparation
   * can be cancelled. The default implementation does nothing.
   */
  protected void abandonPreparation() {}

  /**
   * Starts the task. This method is called at most once, after a successful preparation and never
   * after a stop.
   */
  protected abstract CompletionStage<ContainerStatus> doStart();

  /**
   * Asks the running task to stop, for example by sending its stop signal. This method is called at
   * most once.
   */
  protected abstract void askToEnd();

  /**
   * Kills the running task. This method is called at most once, and the subclass must call {@link
   * #hasEnded} soon afterwards.
   */
  protected abstract void forceToEnd();

  /**
   * Removes all resources of the task. This method is called at most once, when the task is not
   * running.
   */
  protected abstract CompletionStage<Void> doRemove();

  /**
   * Reports that the task has exited. The subclass must call this method once the task's output is
   * complete, and may do so from any thread.
   */
  protected final void hasEnded(Exit exit) {
    Callbacks.whenComplete(
        started,
        (_, failure) -> loop.execute(() -> finish(failure == null ? exit : null, failure)));
  }

  /** Returns the loop on which all steps run. */
  protected final Loop loop() {
    return loop;
  }

  /** Returns whether the task has started and has not exited yet. */
  protected final boolean isRunning() {
    return running;
  }

  @Override
  public final TaskId task() {
    return task;
  }

  @Override
  public final CompletionStage<Void> prepare() {
    loop.execute(this::beginPrepare);
    return prepared.minimalCompletionStage();
  }

  @Override
  public final CompletionStage<ContainerStatus> start() {
    loop.execute(this::beginStart);
    return started.minimalCompletionStage();
  }

  @Override
  public final CompletionStage<Exit> exit() {
    return endedView;
  }

  @Override
  public final CompletionStage<Void> stop(Duration grace) {
    loop.execute(() -> beginStop(grace));
    return stopped.minimalCompletionStage();
  }

  @Override
  public final CompletionStage<Void> remove() {
    loop.execute(this::beginRemove);
    return removed.minimalCompletionStage();
  }

  private void beginPrepare() {
    if (prepareAsked || stopWanted()) {
      return;
    }
    prepareAsked = true;
    preparation = safely(this::doPrepare);
    Callbacks.whenComplete(
        preparation,
        (_, failure) ->
            loop.execute(() -> {
              if (failure == null) {
                prepared.complete(null);
              } else {
                neverStarts(cause(failure));
              }
            }));
  }

  private void beginStart() {
    if (startAsked) {
      return;
    }
    startAsked = true;
    beginPrepare();
    Callbacks.whenComplete(prepared, (_, _) -> loop.execute(this::launch));
  }

  private void launch() {
    if (started.isDone()) {
      return;
    }
    launched = true;
    Callbacks.whenComplete(
        safely(this::doStart),
        (status, failure) ->
            loop.execute(() -> {
              if (failure != null) {
                neverStarts(cause(failure));
                return;
              }
              running = true;
              started.complete(status);
              if (stopWanted()) {
                end();
              }
            }));
  }

  private void beginStop(Duration grace) {
    MonotonicTime deadline = MonotonicTime.now(loop).plus(grace);
    if (stopped.isDone() || (endBy != null && !deadline.isBefore(endBy))) {
      return;
    }
    boolean first = endBy == null;
    endBy = deadline;
    if (ended.isDone()) {
      stopped.complete(null);
    } else if (!launched) {
      neverStarts(
          new TaskFailure(
              new Reason.Stopped("stopped before it started"),
              "the task was stopped before it started"));
      if (!preparation.isDone()) {
        runSafely(this::abandonPreparation);
      }
    } else if (running) {
      if (first) {
        end();
      } else {
        armForce();
      }
    }
  }

  private void end() {
    if (endBy != null && endBy.isAfter(MonotonicTime.now(loop))) {
      runSafely(this::askToEnd);
      armForce();
    } else {
      force();
    }
  }

  private void armForce() {
    force.cancel();
    if (endBy != null && !ended.isDone()) {
      force = loop.schedule(MonotonicTime.now(loop).until(endBy), this::force);
    }
  }

  private void force() {
    if (!forced && !ended.isDone()) {
      forced = true;
      force.cancel();
      runSafely(this::forceToEnd);
    }
  }

  private void neverStarts(Throwable cause) {
    prepared.completeExceptionally(cause);
    started.completeExceptionally(cause);
    finish(null, cause);
  }

  private void finish(@Nullable Exit exit, @Nullable Throwable failure) {
    running = false;
    force.cancel();
    if (exit != null) {
      ended.complete(exit);
    } else if (failure != null) {
      ended.completeExceptionally(failure);
    }
    if (stopWanted()) {
      stopped.complete(null);
    }
  }

  private void beginRemove() {
    if (removeAsked) {
      return;
    }
    removeAsked = true;
    beginStop(Duration.ZERO);
    Callbacks.whenComplete(
        stopped,
        (_, _) -> Callbacks.whenComplete(preparation, (_, _) -> loop.execute(this::finishRemove)));
  }

  private void finishRemove() {
    Callbacks.whenComplete(
        safely(this::doRemove),
        (_, failure) -> {
          if (failure == null) {
            removed.complete(null);
          } else {
            removed.completeExceptionally(cause(failure));
          }
        });
  }

  private boolean stopWanted() {
    return endBy != null;
  }

  private void runSafely(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException fault) {
      LOG.warn("task={} could not be stopped cleanly", name, fault);
    }
  }

  private <T> CompletableFuture<T> safely(Supplier<CompletionStage<T>> step) {
    try {
      return step.get().toCompletableFuture();
    } catch (RuntimeException fault) {
      return CompletableFuture.failedFuture(fault);
    }
  }

  private TaskFailure cause(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    if (cause instanceof TaskFailure known) {
      return known;
    }
    String text = Failures.message(cause);
    return new TaskFailure(new Reason.StartFailed(text), text, cause);
  }
}
