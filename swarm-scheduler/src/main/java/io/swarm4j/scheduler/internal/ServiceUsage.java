package io.swarm4j.scheduler.internal;

import io.swarm4j.model.ServiceId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how many active tasks one service has on each node. A task is active if it is assigned and
 * has not been ordered to stop.
 */
final class ServiceUsage {
  /**
   * Determines when a bit set of the nodes that run the service is maintained in addition to the
   * task counts. The bit set is created once the service runs on at least one in {@code DENSE}
   * nodes.
   */
  private static final int DENSE = 64;

  private static final Presence[] NO_PRESENCES = {};

  final ServiceId id;

  /**
   * The nodes of the running tasks that are left out of {@link #counts} while their replacements
   * are being placed, with one element for each task. See {@link Leaving}.
   */
  int[] leaving = Leaving.NONE;

  /**
   * The number of the service's active tasks on each node. The key is the node's index in the
   * {@link NodeTable}.
   */
  final IntCounts counts = new IntCounts();

  /** The task groups of the service, one for each spec version that is in use. */
  final List<TaskGroup> groups = new ArrayList<>(1);

  /**
   * Increases whenever a task of the service is placed or ordered to stop. The scheduler uses this
   * counter to detect that placement rules involving the service must be evaluated again.
   */
  long moves;

  private final NodeTable table;
  private Presence[] presences = NO_PRESENCES;
  private long @Nullable [] present;
  private long positionEpoch;

  ServiceUsage(ServiceId id, NodeTable table) {
    this.id = id;
    this.table = table;
  }

  /**
   * Returns the service's task counts by the values of a node attribute. The counts are created on
   * first use and updated from then on.
   */
  Presence presence(Topology topology) {
    for (Presence presence : presences) {
      if (presence.topology() == topology) {
        return presence;
      }
    }
    Presence added = new Presence(table, counts, topology);
    presences = Arrays.copyOf(presences, presences.length + 1);
    presences[presences.length - 1] = added;
    return added;
  }

  private void updatePresences(int slot, int by) {
    for (Presence presence : presences) {
      presence.count(slot, by);
    }
  }

  void countUp(int slot) {
    if (counts.increment(slot) == 1 && present != null) {
      mark(slot, true);
    }
    updatePresences(slot, 1);
  }

  void countDown(int slot) {
    if (counts.decrement(slot) == 0 && present != null) {
      mark(slot, false);
    }
    updatePresences(slot, -1);
  }

  private void mark(int slot, boolean on) {
    int position = table.positions[slot];
    if (present != null && positionEpoch == table.positionEpoch && position >= 0) {
      Bits.set(present, position, on);
    }
  }

  /**
   * Removes every node that has an active task of this service from {@code candidates}.
   *
   * @param candidates a bit set of nodes, indexed by their position in the node table
   */
  void removeFrom(long[] candidates) {
    if (counts.size() < table.slotAt.length / DENSE) {
      present = null;
      for (int place = 0; place < counts.places(); place++) {
        int slot = counts.keyAt(place);
        if (slot >= 0 && table.positions[slot] >= 0) {
          Bits.set(candidates, table.positions[slot], false);
        }
      }
      return;
    }
    long[] bits = present;
    if (bits == null || positionEpoch != table.positionEpoch) {
      bits = new long[candidates.length];
      positionEpoch = table.positionEpoch;
      present = bits;
      for (int place = 0; place < counts.places(); place++) {
        if (counts.keyAt(place) >= 0) {
          mark(counts.keyAt(place), true);
        }
      }
    }
    for (int word = 0; word < candidates.length; word++) {
      candidates[word] &= ~bits[word];
    }
  }
}
