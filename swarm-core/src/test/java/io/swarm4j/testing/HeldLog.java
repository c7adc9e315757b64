package io.swarm4j.testing;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A single manager's log whose commits and leadership are controlled by the test.
 *
 * <p>This class is not thread-safe.
 */
public final class HeldLog implements Log {
  private final int fullEntrySize;
  private final View start;
  private final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
  private @Nullable Replica replica;
  private long term;
  private boolean leading;
  private boolean held;
  private final List<LogEntry> committed = new ArrayList<>();

  private record Proposal(LogEntry entry, CompletableFuture<@Nullable Void> done) {}

  /**
   * Creates a log that becomes the leader when it is opened, and commits immediately until {@link
   * #hold} is called.
   */
  public HeldLog(int fullEntrySize) {
    this(fullEntrySize, View.EMPTY);
  }

  /** Creates a log that begins with a stored state. */
  public HeldLog(int fullEntrySize, View start) {
    this.fullEntrySize = fullEntrySize;
    this.start = start;
  }

  @Override
  public void open(Replica newReplica) {
    replica = newReplica;
    newReplica.restore(start);
    gainLeadership();
  }

  /** Makes this manager the leader in a new term. */
  public void gainLeadership() {
    leading = true;
    replica().leadershipGained(++term);
  }

  /** Ends this manager's leadership, and fails all pending proposals. */
  public void loseLeadership() {
    leading = false;
    replica().leadershipLost();
    List<Proposal> lost = List.copyOf(waiting);
    waiting.clear();
    lost.forEach(
        proposal -> proposal.done.completeExceptionally(new UnavailableException("not committed")));
  }

  /** Stops committing until {@link #release} is called. */
  public void hold() {
    held = true;
  }

  /** Commits the pending proposals, and resumes committing immediately. */
  public void release() {
    held = false;
    commitAll();
  }

  /** Returns the number of pending proposals. */
  public int waiting() {
    return waiting.size();
  }

  /** Returns the committed entries. */
  public List<LogEntry> committed() {
    return List.copyOf(committed);
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    if (!leading || entry.term() != term) {
      return CompletableFuture.failedFuture(
          new UnavailableException("does not lead in term " + entry.term()));
    }
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    waiting.add(new Proposal(entry, done));
    if (!held) {
      commitAll();
    }
    return done;
  }

  private void commitAll() {
    while (!waiting.isEmpty()) {
      Proposal next = waiting.remove();
      committed.add(next.entry);
      replica().committed(next.entry);
      next.done.complete(null);
    }
  }

  private Replica replica() {
    return Objects.requireNonNull(replica, "the log is not open yet");
  }

  @Override
  public int fullEntrySize(State head) {
    return fullEntrySize;
  }

  @Override
  public void close() {
    if (leading && replica != null) {
      loseLeadership();
    }
  }
}
