package io.swarm4j.agent.jvm;

import io.swarm4j.model.ScopeId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Lends thread groups to the tasks of one runtime. This class is thread-safe.
 *
 * <p>An empty group is lent again, but only to a task of the same service. A library's thread
 * factory can outlive the task that has created it, and still use that task's group. The threads of
 * such a factory must never count as threads of another service.
 */
final class ThreadGroups {
  /** The number of recently used services whose groups are kept. */
  private static final int MAX_SERVICES = 4_096;

  /** The number of returned groups that a task examines before it gets a new group. */
  private static final int MAX_EXAMINED = 8;

  private final Map<String, Queue<Loan>> returned = new LinkedHashMap<>(16, 0.75f, true);

  /** The use of a group by one task. */
  final class Loan {
    /** The group is no subclass, which would keep the application's class loader in memory. */
    private final ThreadGroup group;

    private final String service;
    private final boolean reused;
    private volatile boolean passedOn;

    private Loan(String service, ThreadGroup group, boolean reused) {
      this.reused = reused;
      this.service = service;
      this.group = group;
    }

    ThreadGroup group() {
      return group;
    }

    /** Checks whether an earlier task may have left a thread factory that uses the group. */
    boolean isReused() {
      return reused;
    }

    /** Checks whether the group belongs to a later task by now. */
    boolean isPassedOn() {
      return passedOn;
    }

    /** Lets a later task of the service use the group. Must be called once, when the task ends. */
    void giveBack() {
      synchronized (ThreadGroups.this) {
        returned.computeIfAbsent(service, first -> new ArrayDeque<>()).add(this);
        if (returned.size() > MAX_SERVICES) {
          returned.remove(returned.keySet().iterator().next());
        }
      }
    }
  }

  /** Returns an empty group for a task of the service with the given scope and name. */
  synchronized Loan lend(@Nullable ScopeId scope, String name) {
    String service = scope + "/" + name;
    Queue<Loan> earlier = returned.getOrDefault(service, new ArrayDeque<>(0));
    for (int left = Math.min(MAX_EXAMINED, earlier.size()); left > 0; left--) {
      Loan oldest = earlier.remove();
      if (oldest.group.activeCount() > 0) {
        earlier.add(oldest);
      } else if (isUnchanged(oldest.group)) {
        oldest.passedOn = true;
        return new Loan(service, oldest.group, true);
      }
    }
    return new Loan(service, new ThreadGroup("swarm-task"), false);
  }

  /** Checks that no task has lowered the group's priority. */
  private static boolean isUnchanged(ThreadGroup group) {
    return group.getMaxPriority() == group.getParent().getMaxPriority();
  }
}
