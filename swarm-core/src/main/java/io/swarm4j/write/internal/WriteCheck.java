package io.swarm4j.write.internal;

import java.util.Locale;

/**
 * The checks that a write from a follower must pass on the leader, in the order in which {@link
 * ForwardedWrites} makes them. Each check prevents an anomaly that no other check prevents, which
 * {@code docs/contributors/protocols.md} describes and {@code WriteChecksTest} demonstrates.
 */
public enum WriteCheck {
  /** The leader has refused an earlier copy of this write, so its sender regards it as failed. */
  ALREADY_REFUSED,

  /** The write is so old that the receipt of an earlier copy may have been deleted. */
  BELOW_HORIZON,

  /** An object that the write replaces or deletes has another version than the follower saw. */
  WRITTEN_OBJECT_CHANGED,

  /** A query that the follower's store recorded has another answer on the leader. */
  READ_CHANGED,

  /** The write holds a release for a job, and does not know of the job's latest run. */
  JOB_RUN_STARTED,

  /** Something that the function of an application's transaction has read has changed. */
  TRANSACTION_READ_CHANGED,

  /** The scope of a written object has been removed, or removed and created again. */
  SCOPE_REMOVED,

  /** Another spec has changed, and the write cannot be validated against the new state. */
  SPEC_CHANGED;

  /** Returns the name of this check in errors, in metrics and between nodes. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
