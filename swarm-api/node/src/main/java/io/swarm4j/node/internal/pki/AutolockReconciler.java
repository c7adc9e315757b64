package io.swarm4j.node.internal.pki;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Payload;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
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
 * Keeps the encryption of a manager's keys on disk in line with the swarm's autolock setting.
 *
 * <p>While the manager replays its log, the state shows outdated unlock keys. The files are
 * therefore changed only after the manager has caught up. Except for {@link #finish} and {@link
 * #awaitKey}, all methods must be called on the manager's loop.
 */
public final class AutolockReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(AutolockReconciler.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int LAST_SECONDS = 5;

  /**
   * Encrypts the manager's key files with an unlock key, or removes that encryption if the unlock
   * key is null. The stage that {@code lock} returns completes with true if any file was changed.
   */
  public interface Disk {
    CompletionStage<Boolean> lock(@Nullable UnlockKey key);
  }

  private final Manager manager;
  private final Disk disk;
  private final Supplier<CompletionStage<Void>> barrier;
  private final Supplier<CompletionStage<?>> changed;

  @SuppressWarnings("UndefinedEquals") // The futures are compared by identity.
  private final Map<CompletableFuture<Void>, Payload> awaitedKeys = new HashMap<>();

  private CompletionStage<?> afterChange = CompletableFuture.completedFuture(null);
  private boolean current;
  private boolean busy;
  private boolean settled;
  private @Nullable Payload settledOn;
  private volatile CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);

  /**
   * Creates a reconciler that does nothing until the manager has caught up with the Raft log.
   *
   * @param barrier returns a stage that completes once this manager has every entry that was
   *     committed before the call
   * @param changed is called after the encryption of the manager's key files has changed. {@link
   *     #awaitKey} also waits for the stage that it returns
   */
  public AutolockReconciler(
      Manager manager,
      Disk disk,
      Supplier<CompletionStage<Void>> barrier,
      Supplier<CompletionStage<?>> changed) {
    this.manager = manager;
    this.disk = disk;
    this.barrier = barrier;
    this.changed = changed;
  }

  /**
   * Checks whether this manager has caught up with the Raft log, and if so, applies the autolock
   * setting to the files on disk. Call this method periodically. Once the manager has caught up,
   * further calls do nothing.
   */
  public void poll() {
    if (!current) {
      barrier
          .get()
          .whenComplete((_, behind) -> {
            if (behind == null) {
              manager.loop().execute(this::caughtUp);
            }
          });
    }
  }

  /** Records that the manager's replica is now current, and applies the autolock setting. */
  public void caughtUp() {
    current = true;
    follow();
  }

  /**
   * Encrypts the manager's keys on disk with the swarm's current unlock key, or decrypts them if
   * the swarm has no unlock key. Does nothing if the files already match that setting, if they are
   * being rewritten, or if the manager is still replaying its log.
   */
  public void follow() {
    Payload wanted = manager.store().view().cluster().unlockKey();
    if (!current || busy || (settled && Objects.equals(wanted, settledOn))) {
      return;
    }
    busy = true;
    CompletionStage<Boolean> locking = disk.lock(wanted == null ? null : UnlockKey.of(wanted));
    underWay = locking.toCompletableFuture();
    locking.whenComplete(
        (news, failure) -> manager.loop().execute(() -> locked(wanted, news, failure)));
  }

  /**
   * Waits up to five seconds until a change of the autolock setting has been applied to this
   * manager's files. A user who has received the unlock key expects the files to be locked, even if
   * the manager stops immediately afterwards. This method must not be called on the manager's loop.
   */
  public void finish() {
    await(
        underWay,
        "the autolock setting could not be applied to this manager's files; it will be applied at"
            + " the next start");
  }

  /**
   * Waits up to five seconds until an unlock key opens this manager's files. A user who receives a
   * key may discard the former one. This method must not be called on the manager's loop.
   */
  public void awaitKey(Payload key) {
    CompletableFuture<Void> applied = new CompletableFuture<>();
    manager
        .loop()
        .execute(() -> {
          awaitedKeys.put(applied, key);
          notifyWaiters();
        });
    await(
        applied,
        "this manager's files do not have the current unlock key yet; keep the former key");
    applied.cancel(false);
  }

  private void notifyWaiters() {
    awaitedKeys.forEach((applied, key) -> {
      if (key.equals(settledOn)) {
        Callbacks.whenComplete(afterChange, (_, _) -> applied.complete(null));
      }
    });
    awaitedKeys.keySet().removeIf(CompletableFuture::isDone);
  }

  private static void await(CompletableFuture<?> work, String warning) {
    try {
      work.get(LAST_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn(warning);
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  private void locked(@Nullable Payload key, @Nullable Boolean news, @Nullable Throwable failure) {
    if (failure instanceof RejectedExecutionException) {
      // Does not retry, because the executor rejects work only when the manager is shutting down.
      return;
    }
    if (failure != null) {
      LOG.error(
          "the autolock setting could not be applied to this manager's files; retrying in {}",
          RETRY,
          failure);
      manager.loop().schedule(RETRY, this::again);
      return;
    }
    settled = true;
    settledOn = key;
    if (Boolean.TRUE.equals(news)) {
      afterChange = changed.get();
    }
    notifyWaiters();
    again();
  }

  private void again() {
    busy = false;
    follow();
  }
}
