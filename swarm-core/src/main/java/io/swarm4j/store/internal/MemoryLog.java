package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A log that persists nothing. Entries are committed immediately on the caller's thread, and are
 * delivered to all managers of the same in-memory group.
 *
 * <p>The first manager to open its log is the leader until it closes the log. The next manager then
 * takes over.
 *
 * <p>The logs of a group share the list of members, the current leader and the term, which one lock
 * guards. This class is thread-safe. A commit needs no disk or network, but the state does not
 * survive the process.
 */
public final class MemoryLog implements Log {
  private static final int FULL_ENTRY = 4096;

  /**
   * Scales the size limit of transactions with the state. A transaction may contain one change for
   * this many tasks in the state, if that is more than the fixed limit.
   *
   * <p>Each change copies a path of the trie that stores the objects. Changes in the same
   * transaction can share these copies, but in a large trie only a large transaction shares many of
   * them.
   */
  private static final int TASKS_PER_CHANGE = 32;

  private final Group group;
  private volatile @Nullable Replica replica;

  private MemoryLog(Group group) {
    this.group = group;
  }

  /** Creates a log for a single manager. */
  public static MemoryLog single() {
    return group(1).getFirst();
  }

  /** Creates a log for a single manager that starts with the given state. */
  public static MemoryLog startingAt(View state) {
    return group(1, state).getFirst();
  }

  /**
   * Creates one log for each of several managers that share a state. The first log to be opened
   * becomes the leader.
   */
  public static List<MemoryLog> group(int managers) {
    return group(managers, View.EMPTY);
  }

  /** Creates a {@linkplain #group(int) group} that starts with the given state. */
  public static List<MemoryLog> group(int managers, View start) {
    Group group = new Group();
    group.start = start;
    List<MemoryLog> logs = new ArrayList<>();
    for (int i = 0; i < managers; i++) {
      logs.add(new MemoryLog(group));
    }
    return logs;
  }

  @Override
  public void open(Replica newReplica) {
    replica = newReplica;
    synchronized (group) {
      group.members.add(this);
      Replica leading = group.leading == null ? null : group.leading.replica;
      if (leading != null) {
        newReplica.restore(leading.state());
        newReplica.termBegan(group.term);
      } else {
        group.leading = this;
        newReplica.restore(group.start);
        newReplica.leadershipGained(++group.term);
      }
    }
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    // The lock ensures that a joining manager receives each entry exactly once, either in its
    // snapshot or afterwards.
    synchronized (group) {
      if (group.leading != this || entry.term() != group.term) {
        return CompletableFuture.failedFuture(
            new UnavailableException("this manager does not lead in term " + entry.term()));
      }
      for (MemoryLog member : group.members) {
        Replica target = member.replica;
        if (target != null) {
          target.committed(entry);
        }
      }
      return CompletableFuture.completedFuture(null);
    }
  }

  @Override
  public int fullEntrySize(State head) {
    return Math.max(FULL_ENTRY, head.taskCount() / TASKS_PER_CHANGE);
  }

  @Override
  public void close() {
    synchronized (group) {
      if (group.members.remove(this) && group.leading == this) {
        Replica old = replica;
        if (old != null) {
          old.leadershipLost();
        }
        group.leading = group.members.isEmpty() ? null : group.members.getFirst();
        Replica next = group.leading == null ? null : group.leading.replica;
        if (next != null) {
          group.beginTerm();
          next.leadershipGained(group.term);
        }
      }
    }
  }

  private static final class Group {
    private final CopyOnWriteArrayList<MemoryLog> members = new CopyOnWriteArrayList<>();
    private View start = View.EMPTY;
    private @Nullable MemoryLog leading;
    private long term;

    private void beginTerm() {
      term++;
      for (MemoryLog member : members) {
        Replica follower = member.replica;
        if (follower != null) {
          follower.termBegan(term);
        }
      }
    }
  }
}
