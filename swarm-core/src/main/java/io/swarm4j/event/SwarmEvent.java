package io.swarm4j.event;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.RecordText;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A committed change to the swarm's state, such as a created service or a failed task.
 *
 * <p>Events are derived only from committed changes, so all watchers that start at the same
 * revision receive the same events. Because events are likely to be logged, their {@code toString}
 * methods hide every value that might be sensitive.
 */
public sealed interface SwarmEvent {

  /** Returns the revision of the commit that caused this event. */
  long revision();

  /** Returns the time at which the leader made the commit that caused this event. */
  Instant at();

  /** A task was created. */
  record TaskCreated(long revision, Instant at, Task task) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /**
   * A task changed, for example its state, its desired state, its node or the reason why it is not
   * running.
   */
  record TaskChanged(long revision, Instant at, Task before, Task after) implements SwarmEvent {

    /** Returns whether the task's state changed, as opposed to only its other fields. */
    public boolean isTransition() {
      return before.state() != after.state();
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** The record of a task was deleted from the swarm's state. */
  record TaskDeleted(long revision, Instant at, Task task) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A service was created. */
  record ServiceCreated(long revision, Instant at, Service service) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A service changed, for example its spec, its addresses or the status of its rolling update. */
  record ServiceChanged(long revision, Instant at, Service before, Service after)
      implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A service was removed. Its tasks may still be running, and are about to be stopped. */
  record ServiceRemoved(long revision, Instant at, Service service) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A node joined the swarm. */
  record NodeJoined(long revision, Instant at, Node node) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A node changed, for example its status, availability, role or labels. */
  record NodeChanged(long revision, Instant at, Node before, Node after) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** A node was removed from the swarm. */
  record NodeRemoved(long revision, Instant at, Node node) implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /**
   * An object other than a task, service or node was created, changed or deleted.
   *
   * @param before the object before the commit, or null if the commit created it
   * @param after the object after the commit, or null if the commit deleted it
   */
  record ObjectChanged(
      long revision, Instant at, @Nullable StoreObject before, @Nullable StoreObject after)
      implements SwarmEvent {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** Returns the event that describes one of the changes in a commit. */
  static SwarmEvent of(Commit commit, Change change) {
    long revision = commit.revision();
    Instant at = commit.at();
    StoreObject before = change.before();
    StoreObject after = change.after();
    switch (change.latest()) {
      case Task task -> {
        if (before instanceof Task old && after != null) {
          return new TaskChanged(revision, at, old, task);
        }
        return after == null
            ? new TaskDeleted(revision, at, task)
            : new TaskCreated(revision, at, task);
      }
      case Service service -> {
        boolean wasThere = before instanceof Service old && !old.isRemoved();
        if (before == null) {
          return new ServiceCreated(revision, at, service);
        } else if (wasThere && (after == null || service.isRemoved())) {
          return new ServiceRemoved(revision, at, service);
        }
        return new ServiceChanged(revision, at, (Service) before, service);
      }
      case Node node -> {
        if (before instanceof Node old && after != null) {
          return new NodeChanged(revision, at, old, node);
        }
        return after == null
            ? new NodeRemoved(revision, at, node)
            : new NodeJoined(revision, at, node);
      }
      case Cluster _,
          Config _,
          Network _,
          Scope _,
          Secret _,
          StoredRecord _,
          UsageAccount _,
          Volume _ -> {}
    }
    return new ObjectChanged(revision, at, before, after);
  }
}
