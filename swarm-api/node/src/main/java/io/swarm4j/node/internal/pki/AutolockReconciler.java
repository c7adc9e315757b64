package io.swarm4j.node.internal.pki;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.Payload;
import io.swarm4j.store.seal.UnlockKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the encryption of a manager's keys on disk with the swarm's autolock setting. A log
 * that is read again shows keys of the past first: the disk follows once this manager has caught
 * up. On the manager's loop only.
 */
public final class AutolockReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(AutolockReconciler.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int LAST_SECONDS = 5;

  /** Locks the disk with a key, or opens it for good; completes with whether that is news. */
  public interface Disk {
    CompletionStage<Boolean> lock(@Nullable UnlockKey key);
  }

  private final Manager manager;
  private final Disk disk;
  private final Supplier<CompletionStage<Void>> barrier;
  private final Runnable changed;
  private boolean current;
  private boolean busy;
  private boolean settled;
  private @Nullable Payload settledOn;
  private volatile CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);

  /**
   * Does nothing yet.
   *
   * @param barrier completes once this manager has all that was committed when it was asked
   * @param changed called when the disk was locked otherwise than before
   */
  public AutolockReconciler(
      Manager manager, Disk disk, Supplier<CompletionStage<Void>> barrier, Runnable changed) {
    this.manager = manager;
    this.disk = disk;
    this.barrier = barrier;
    this.changed = changed;
  }

  /** Looks whether this manager has caught up; until it has, to be called again and again. */
  public void poll() {
    if (!current) {
      barrier
          .get()
          .whenComplete(
              (done, behind) -> {
                if (behind == null) {
                  manager.loop().execute(this::caughtUp);
                }
              });
    }
  }

  /** The state is that of the swarm from now on. */
  public void caughtUp() {
    current = true;
    follow();
  }

  /** Makes the disk as the state wants it, unless it is so or is being made so. */
  public void follow() {
    Payload wanted = manager.store().view().cluster().unlockKey();
    if (!current || busy || settled && Objects.equals(wanted, settledOn)) {
      return;
    }
    busy = true;
    CompletionStage<Boolean> locking = disk.lock(wanted == null ? null : UnlockKey.of(wanted));
    underWay = locking.toCompletableFuture();
    locking.whenComplete(
        (news, failure) -> manager.loop().execute(() -> locked(wanted, news, failure)));
  }

  /**
   * Lets the disk be locked if that has begun: who has the unlock key counts on it, even if this
   * manager ends at once. Blocks for that moment; any thread but the loop's.
   */
  public void finish() {
    try {
      underWay.get(LAST_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn("this manager's disk is not locked as it should be; its next start locks it");
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  private void locked(@Nullable Payload key, @Nullable Boolean news, @Nullable Throwable failure) {
    if (failure instanceof RejectedExecutionException) {
      return; // this manager ends
    }
    if (failure != null) {
      LOG.error(
          "this manager's disk is not locked as it should be, next try in {}", RETRY, failure);
      manager.loop().schedule(RETRY, this::again);
      return;
    }
    settled = true;
    settledOn = key;
    if (Boolean.TRUE.equals(news)) {
      changed.run();
    }
    again();
  }

  private void again() {
    busy = false;
    follow();
  }
}
