package io.swarm4j.agent.jvm;

import io.swarm4j.time.internal.RealThread;
import java.lang.StackWalker.StackFrame;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Records, for each thread that the threads of a fenced task construct, whether the task's code has
 * created that thread for itself. This class is thread-safe.
 *
 * <p>The constructor of {@link Thread} calls {@link InheritableThreadLocal#childValue} on the
 * creating thread, which is the only moment at which the creator's stack can be seen. That method
 * does not receive the new thread. Thread ids are consecutive, however, so the record is stored
 * under an id that is drawn at the same moment, and is the neighbour of the new thread's id.
 */
final class ThreadCreations {
  /** How many ids other threads of the JVM may draw while one thread is being constructed. */
  private static final int MAX_DISTANCE = 64;

  /** How many recent records are kept for threads that may not have been started yet. */
  private static final int RECENT = 1024;

  private static final StackWalker WALKER =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /** The reference is weak, because a shared thread must not keep an ended task in memory. */
  private static final ThreadLocal<WeakReference<Creator>> CREATOR =
      new InheritableThreadLocal<>() {
        @Override
        protected WeakReference<Creator> childValue(WeakReference<Creator> parent) {
          Creator creator = parent.get();
          return creator == null ? parent : new WeakReference<>(creator.constructsThread());
        }
      };

  enum Purpose {
    OWN_THREAD,
    OWN_POOL,
    POSSIBLY_SHARED
  }

  private final TaskCode code;

  private final Supplier<List<Thread>> liveThreads;
  private final Creator ownThread = new Creator(true);
  private final Creator otherThread = new Creator(false);

  /**
   * Maps the negated id of each record to its purpose. A new thread gets its id before its record
   * does, so negating the ids sorts each record just before its thread.
   */
  private final NavigableMap<Long, Purpose> records = new TreeMap<>();

  private int pruneAt = 2 * RECENT;
  private long ownCount;

  ThreadCreations(TaskCode code, Supplier<List<Thread>> liveThreads) {
    this.code = code;
    this.liveThreads = liveThreads;
  }

  /** Begins to record the threads that the calling thread and its descendants construct. */
  void observeCurrentThread() {
    CREATOR.set(new WeakReference<>(ownThread));
  }

  /** Returns how many threads the task's code has constructed for itself. */
  synchronized long ownCount() {
    return ownCount;
  }

  /**
   * Returns the purpose for which a thread was created, given all live threads of the task's group.
   */
  Purpose purposeOf(Thread thread, List<Thread> live) {
    long position = position(thread);
    synchronized (this) {
      Map.Entry<Long, Purpose> record = records.lowerEntry(position);
      if (record == null) {
        return Purpose.POSSIBLY_SHARED;
      }
      long key = record.getKey();
      boolean ambiguous =
          position - key > MAX_DISTANCE
              || records.get(key - 1) == Purpose.POSSIBLY_SHARED
              || live.stream()
                  .anyMatch(other -> position(other) > key && position(other) < position);
      return ambiguous ? Purpose.POSSIBLY_SHARED : record.getValue();
    }
  }

  private static long position(Thread thread) {
    return -thread.threadId();
  }

  private synchronized void record(long id, Purpose purpose) {
    records.put(-id, purpose);
    ownCount += purpose == Purpose.POSSIBLY_SHARED ? 0 : 1;
    if (records.size() >= pruneAt) {
      Set<Long> needed = new HashSet<>();
      liveThreads.get().forEach(thread -> needed.add(records.lowerKey(position(thread))));
      records.keySet().stream().limit(RECENT).forEach(needed::add);
      records.keySet().retainAll(needed);
      pruneAt = 2 * records.size();
    }
  }

  /** Stands for the threads of the task, or for the other threads that descend from them. */
  private final class Creator {
    private final boolean ofTheTask;

    Creator(boolean ofTheTask) {
      this.ofTheTask = ofTheTask;
    }

    /** Records the thread under construction, and returns the creator that stands for it. */
    Creator constructsThread() {
      // Draws the id as close as possible to the moment at which the new thread draws its own.
      long id = RealThread.drawId();
      Purpose purpose = ofTheTask ? purpose() : Purpose.POSSIBLY_SHARED;
      record(id, purpose);
      return purpose == Purpose.POSSIBLY_SHARED ? otherThread : ownThread;
    }

    private Purpose purpose() {
      List<StackFrame> stack =
          WALKER.walk(frames ->
              frames
                  .dropWhile(frame -> frame.getDeclaringClass() != Thread.class)
                  .takeWhile(frame -> !frame.getClassName().equals("java.lang.BaseVirtualThread"))
                  .toList());
      if (!code.createsForItself(stack)) {
        return Purpose.POSSIBLY_SHARED;
      }
      return TaskCode.growsPool(stack) ? Purpose.OWN_POOL : Purpose.OWN_THREAD;
    }
  }
}
