package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.internal.ThreadStarts;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the threads of a member's role that Ratis could not start, because the JVM had none left.
 *
 * <p>Ratis changes the role first, and then starts a follower's election timer, a candidate's
 * election, or a leader's event processor and appenders. It never repeats such a start. A follower
 * without its timer seems to work until the leader fails, and Ratis cannot close a leader whose
 * appender has never run. This class is thread-safe.
 */
public final class RoleThreads {
  private static final Logger LOG = LoggerFactory.getLogger(RoleThreads.class);

  private final RaftServer.Division member;
  private final RatisInternals ratis = RatisInternals.resolve();

  /**
   * The threads that were found unstarted. They are started even after the next change of the role,
   * because Ratis waits for the threads of the former role to end.
   */
  private final Set<RoleThread> unstarted = new HashSet<>();

  /** An appender that runs on a thread of its own, and never on the thread that Ratis creates. */
  public interface OwnThread {
    Thread thread();
  }

  public RoleThreads(RaftServer.Division member) {
    this.member = member;
  }

  /** Starts each missing thread, and returns false if the JVM still has none for one of them. */
  public synchronized boolean startMissing() {
    if (ratis.shortages.roles == null) {
      return true;
    }
    try {
      Set<RoleThread> known = Set.copyOf(unstarted);
      if (hasLostElection() || !known.containsAll(findUnstarted())) {
        // Ratis holds this lock while it changes the role, so what is missing now stays missing.
        synchronized (member) {
          completeChangeOfRole();
        }
      }
      // Ratis replaces a failed appender without that lock, so each thread waits for one more call.
      known.stream().filter(RoleThread::tryStart).forEach(unstarted::remove);
    } catch (ReflectiveOperationException | RuntimeException | OutOfMemoryError failed) {
      LOG.debug("the threads of {} are checked again later", member.getId(), failed);
    }
    return unstarted.isEmpty();
  }

  private ShortageInternals.Roles fields() {
    return Objects.requireNonNull(ratis.shortages.roles);
  }

  private void completeChangeOfRole() throws ReflectiveOperationException {
    if (hasLostElection()) {
      // The election timer of a follower begins the next election.
      ratis.changeToFollower.invoke(
          member, member.getInfo().getCurrentTerm(), false, "the election has ended early");
    }
    if (unstarted.addAll(findUnstarted())) {
      // Ratis stores a new term only after it has started the election timer.
      ratis.persistMetadata.invoke(ratis.getState.invoke(member));
    }
  }

  /**
   * Checks whether a candidate's thread has died, as it does if it gets no thread for a request.
   */
  private boolean hasLostElection() throws IllegalAccessException {
    Object election = current(fields().election());
    return election != null
        && member.getInfo().isCandidate()
        && member.getInfo().isAlive()
        && ((Thread) fields().electionThread().get(election)).getState() == Thread.State.TERMINATED;
  }

  private List<RoleThread> findUnstarted() throws IllegalAccessException {
    List<RoleThread> threads = new ArrayList<>();
    if (current(fields().electionTimer()) instanceof Thread timer) {
      threads.add(new RoleThread(timer, null));
    }
    Object election = current(fields().election());
    if (election != null) {
      threads.add(new RoleThread((Thread) fields().electionThread().get(election), null));
    }
    Object leadership = current(fields().leadership());
    if (leadership != null) {
      threads.add(new RoleThread((Thread) fields().eventProcessor().get(leadership), null));
      for (Object appender : (Iterable<?>) fields().appenders().get(leadership)) {
        threads.add(ofAppender(appender));
      }
    }
    threads.removeIf(thread -> !thread.isNew());
    return threads;
  }

  private RoleThread ofAppender(Object appender) throws IllegalAccessException {
    if (appender instanceof OwnThread own) {
      return new RoleThread(own.thread(), null);
    }
    Object runner = fields().appenderRunner().get(appender);
    return new RoleThread(
        (Thread) fields().appenderThread().get(runner),
        (LifeCycle) fields().appenderState().get(runner));
  }

  private @Nullable Object current(Field ofRole) throws IllegalAccessException {
    return ((AtomicReference<?>) ofRole.get(fields().role().get(member))).get();
  }

  /** A thread of the role. Only an appender has a state that must change before its start. */
  private record RoleThread(Thread thread, @Nullable LifeCycle state) {
    boolean isNew() {
      return thread.getState() == Thread.State.NEW;
    }

    boolean tryStart() {
      if (!isNew()) {
        return true;
      }
      if (state != null) {
        state.compareAndTransition(LifeCycle.State.NEW, LifeCycle.State.STARTING);
      }
      return ThreadStarts.tryStart(thread);
    }
  }
}
