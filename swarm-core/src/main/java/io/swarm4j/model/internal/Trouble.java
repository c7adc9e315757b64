package io.swarm4j.model.internal;

import java.io.IOException;
import java.util.Optional;

/**
 * A problem of a node. Code decides by the cause, and only people read the message.
 *
 * @param message a sentence that names the problem and its remedy
 */
public record Trouble(Cause cause, String message) {
  /** What a trouble means for its node. Each effect includes those before it. */
  public enum Effect {
    /** The node reports the trouble, and nothing reacts. */
    REPORTED,
    /** The node does not take part in its swarm, so it does not become ready. */
    ABSENT,
    /** The node's manager gives up the leadership and its declared workers. */
    BROKEN,
    /** Only a restart helps. */
    RESTART
  }

  /** The causes of troubles. Other nodes read the names, so the names must not change. */
  public enum Cause {
    /** The node's own calls, callbacks or watches make no progress for an unknown reason. */
    STALLED(Effect.REPORTED),

    /** The node was prepared for a restart, and its process has outlasted the announced wait. */
    RESTART_OVERDUE(Effect.REPORTED),

    /** The manager's state is below the lowest feature level that this version supports. */
    NOT_MIGRATED(Effect.REPORTED),

    ADDRESS(Effect.ABSENT),
    REMOVED(Effect.ABSENT),
    NO_LEADER(Effect.ABSENT),
    NO_SESSION(Effect.ABSENT),
    /** The manager leads, but most other managers cannot call it. */
    UNCALLABLE(Effect.ABSENT),
    /** The manager reaches the leader, but the leader's entries do not arrive. */
    NO_ENTRIES(Effect.BROKEN),
    /** The manager cannot connect to the leader's Raft port. */
    LEADER_UNREACHABLE(Effect.BROKEN),
    /** A thread of the manager or of its log has stopped applying entries. */
    BLOCKED(Effect.BROKEN),
    /** The manager has a lower revision than another manager at the same log index. */
    STATE_BEHIND(Effect.BROKEN),
    VOTERS_LOST(Effect.BROKEN),
    DISK_STALLED(Effect.BROKEN),
    DISK_FULL(Effect.BROKEN),
    NO_INODES(Effect.BROKEN),
    /** The only voter has lost its directory, so a restart would destroy the state. */
    LAST_COPY(Effect.BROKEN),
    /** The manager has been {@link #BLOCKED} for so long that it is not expected to continue. */
    BLOCKED_FOR_GOOD(Effect.RESTART),
    LOG_FAILED(Effect.RESTART),
    NO_THREADS(Effect.RESTART),
    NO_DESCRIPTORS(Effect.RESTART),
    NO_DIRECT_MEMORY(Effect.RESTART),
    NO_HEAP(Effect.RESTART);

    private final Effect effect;

    Cause(Effect effect) {
      this.effect = effect;
    }
  }

  /** Checks whether this trouble has at least the given effect. */
  public boolean has(Effect effect) {
    return cause.effect.compareTo(effect) >= 0;
  }

  /**
   * Returns the shortage in the JVM that has caused a failure, if one has. The JVM has no types for
   * these shortages, so this method reads its messages.
   *
   * @param consequence what has happened, as a clause that can follow "so"
   */
  public static Optional<Trouble> ofShortage(Throwable failure, String consequence) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      String text = String.valueOf(each.getMessage());
      if (each instanceof OutOfMemoryError) {
        Cause cause =
            text.contains("native thread")
                ? Cause.NO_THREADS
                : text.contains("direct") || text.contains("Direct")
                    ? Cause.NO_DIRECT_MEMORY
                    : Cause.NO_HEAP;
        return Optional.of(ofShortage(cause, consequence));
      } else if (each instanceof IOException io && lacksDescriptors(io)) {
        return Optional.of(ofShortage(Cause.NO_DESCRIPTORS, consequence));
      }
    }
    return Optional.empty();
  }

  /**
   * Checks whether a failure reports that no file descriptor is left. Its causes are not checked.
   */
  public static boolean lacksDescriptors(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Too many open files");
  }

  private static Trouble ofShortage(Cause cause, String consequence) {
    String message =
        switch (cause) {
          case NO_THREADS ->
              "the JVM could not start a thread, so "
                  + consequence
                  + ". Restart the process, and raise its limit of threads or look for a leak of threads";
          case NO_DESCRIPTORS ->
              "the process had no free file descriptor, so "
                  + consequence
                  + ". Restart the process, and raise its limit of open files or look for a leak of descriptors";
          case NO_DIRECT_MEMORY ->
              "the JVM had no free direct memory, so "
                  + consequence
                  + ". Restart the process, and raise -XX:MaxDirectMemorySize or look for a leak of direct buffers";
          default ->
              "the heap was full, so "
                  + consequence
                  + ". Restart the process, and give its JVM -XX:+ExitOnOutOfMemoryError";
        };
    return new Trouble(cause, message);
  }
}
