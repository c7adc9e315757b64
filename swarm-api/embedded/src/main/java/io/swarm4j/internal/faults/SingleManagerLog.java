package io.swarm4j.internal.faults;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.internal.Callbacks;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the on-disk log of a swarm that has only one manager, so that injected faults affect that
 * manager. While a fault has stopped or frozen the manager, this wrapper takes away its leadership.
 * This class is thread-safe.
 */
final class SingleManagerLog implements Log, Log.Replica {
  private final Log log;
  private final Rules rules;
  private final String manager;
  private @Nullable Replica replica;
  private CompletionStage<?> lastWrite = CompletableFuture.completedFuture(null);
  private long term;
  private boolean offered;
  private boolean leading;

  SingleManagerLog(Log log, Rules rules, String manager) {
    this.log = log;
    this.rules = rules;
    this.manager = manager;
  }

  @Override
  public void open(Replica opened) {
    synchronized (this) {
      replica = opened;
    }
    rules.watch(this::updateLeadership);
    log.open(this);
  }

  private synchronized Replica replica() {
    return Objects.requireNonNull(replica, "the log is not open");
  }

  /**
   * Notifies the manager when it gains or loses leadership. The manager leads only while the
   * wrapped log has made it the leader and no injected fault has stopped or frozen it. Regaining
   * leadership is delayed until the manager's last proposed log entry has been written to disk.
   */
  private synchronized void updateLeadership() {
    boolean wanted = offered && rules.canCommunicate(manager, manager);
    if (leading && !wanted) {
      leading = false;
      replica().leadershipLost();
    } else if (wanted && !leading && !lastWrite.toCompletableFuture().isDone()) {
      Callbacks.whenComplete(lastWrite, (_, _) -> updateLeadership());
    } else if (wanted && !leading) {
      leading = true;
      replica().leadershipGained(term);
    }
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    CompletableFuture<@Nullable Void> over = new CompletableFuture<>();
    synchronized (this) {
      if (!leading) {
        return CompletableFuture.failedFuture(
            new UnavailableException("manager " + manager + " is down"));
      }
      lastWrite = over;
    }
    return log.propose(entry).whenComplete((_, _) -> over.complete(null));
  }

  @Override
  public int fullEntrySize(State head) {
    return log.fullEntrySize(head);
  }

  @Override
  public void close() {
    log.close();
  }

  @Override
  public synchronized void leadershipGained(long newTerm) {
    term = newTerm;
    offered = true;
    updateLeadership();
  }

  @Override
  public synchronized void leadershipLost() {
    offered = false;
    updateLeadership();
  }

  @Override
  public synchronized void restore(View state) {
    replica().restore(state);
  }

  @Override
  public synchronized void committed(LogEntry entry) {
    replica().committed(entry);
  }

  @Override
  public synchronized void termBegan(long newTerm) {
    replica().termBegan(newTerm);
  }

  @Override
  public void failed(UnavailableException why) {
    replica().failed(why);
  }

  @Override
  public View state() {
    return replica().state();
  }
}
