package io.swarm4j.raft.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.raft.internal.ratis.Shortages;
import io.swarm4j.store.internal.LogStoppedException;
import java.nio.channels.OverlappingFileLockException;
import java.util.Locale;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.jspecify.annotations.Nullable;

/**
 * Translates the exceptions of Ratis into Swarm4J exceptions with messages that users understand.
 */
final class RaftFailures {

  private static final String NO_LEADER =
      "The swarm does not have a leader. It's possible that too few managers are online. Make sure"
          + " more than half of the managers are online.";

  private RaftFailures() {}

  /** Translates the failure of a request to Ratis. */
  static SwarmException of(Throwable failed) {
    SwarmException known = explained(failed);
    Throwable root = rootOf(failed);
    return known != null ? known : new UnavailableException(explain(root), root);
  }

  /** Translates a failure that prevented a member from starting. */
  static SwarmException ofStart(RaftOptions options, Throwable failed) {
    SwarmException known = explained(failed);
    if (known != null) {
      return known;
    }
    // Ratis reports a lock of another process with this exception, too.
    if (rootOf(failed) instanceof OverlappingFileLockException) {
      return inUse(options, failed);
    }
    SwarmException damage = DamageErrors.in(options.directory(), failed);
    if (damage != null) {
      return damage;
    }
    return new UnavailableException(
        String.format(
            Locale.ROOT,
            "manager %s could not start on %s: %s",
            options.id(),
            options.directory(),
            explain(rootOf(failed))),
        failed);
  }

  static SwarmException inUse(RaftOptions options, Throwable cause) {
    return new UnavailableException(
        options.directory() + " is in use by another swarm; close that swarm first", cause);
  }

  /** Returns the first {@link SwarmException} in the chain of causes, or null if there is none. */
  private static @Nullable SwarmException explained(Throwable failed) {
    for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
      if (cause instanceof SwarmException known) {
        return known;
      }
    }
    return null;
  }

  private static Throwable rootOf(Throwable failed) {
    Throwable root = failed;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  /**
   * Creates the exception that callers receive after a manager has stopped because of a fatal
   * error.
   */
  static UnavailableException ended(String manager, Throwable cause) {
    return Shortages.behind(manager, cause)
        .orElseGet(() ->
            new UnavailableException(
                "manager "
                    + manager
                    + " takes no part in the swarm: "
                    + explain(cause)
                    + ". Start the node again",
                cause));
  }

  /** Creates the exception of a group's only voter whose directory has been deleted. */
  static UnavailableException lastCopy(RaftOptions options, Throwable cause) {
    return new LogStoppedException(
        new Trouble(
            Trouble.Cause.LAST_COPY,
            "manager "
                + options.id()
                + " takes no part in the swarm: it cannot write its log in "
                + options.directory()
                + " (the directory was deleted). The only copy of the committed state is still in memory, so save it with a backup before you restart the node"),
        cause);
  }

  static String explain(Throwable failure) {
    if (failure instanceof NotLeaderException refused) {
      RaftPeer leader = refused.getSuggestedLeader();
      return leader == null
          ? NO_LEADER
          : "this manager does not lead the swarm; manager " + leader.getId() + " does";
    }
    if (failure instanceof ReadIndexException && failure.getCause() == null) {
      return NO_LEADER;
    }
    if (failure instanceof ReadException) {
      return "this manager has not caught up with the others yet; try again, or ask another manager";
    }
    if (failure instanceof LeaderNotReadyException) {
      return "this manager has just been elected and is not ready yet; try again";
    }
    if (failure instanceof LeaderSteppingDownException) {
      return "this manager is handing over leadership; try again";
    }
    if (failure instanceof ReconfigurationInProgressException) {
      return "another manager is being added or removed; try again when that is done";
    }
    if (failure instanceof ReconfigurationTimeoutException) {
      return "the new manager did not catch up: it is not running, or not reachable at its address";
    }
    if (failure instanceof TransferLeadershipException) {
      return "leadership was not handed over: " + failure.getMessage();
    }
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }
}
