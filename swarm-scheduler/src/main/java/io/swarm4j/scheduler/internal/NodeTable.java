package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Resources;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the nodes and their reserved resources in parallel arrays, so that the scheduler can scan
 * many nodes quickly.
 *
 * <p>Each node has two indexes. Its <em>slot</em> indexes these arrays, and is unrelated to the
 * slots of a service. It stays the same as long as the node exists or has tasks. Its
 * <em>position</em> is its rank in a pseudo-random order that is derived from the seed and the node
 * id. Positions index the bit sets of nodes, and break ties between otherwise equal nodes.
 *
 * <p>All positions are reassigned when a node is added or removed, which makes those changes
 * expensive but keeps placement deterministic. This class belongs to one {@link ClusterModel} and
 * is not thread-safe.
 */
final class NodeTable {
  private static final int ROOM_CHANGES = 1 << 14;
  private static final int PROPERTY_CHANGES = 1 << 10;
  private static final int SLOT_BITS = 19;

  private final long seed;
  private final Map<NodeId, Integer> slots = new HashMap<>();
  private int slotCount;
  private int[] freeSlots = new int[0];
  private int freeCount;
  private boolean inPosition;

  @Nullable Node[] nodes = new Node[0];
  private NodeId[] ids = new NodeId[0];
  private Resources[] totals = new Resources[0];
  private @Nullable GenericPool[] generic = new GenericPool[0];
  private @Nullable PortCounts[] ports = new PortCounts[0];
  private int[] held = new int[0];

  /**
   * The unreserved CPU of each node, in billionths of a CPU. The array index is the number that
   * this table has assigned to the node.
   */
  long[] freeCpu = new long[0];

  long[] freeMemory = new long[0];

  /** The number of tasks on each node that have not been ordered to stop, indexed by slot. */
  int[] tasks = new int[0];

  /**
   * The position of each node in the pseudo-random order that breaks ties between nodes. The array
   * is indexed by the node's index in this table. The value is -1 for an unused index.
   */
  int[] positions = new int[0];

  /**
   * Maps each node's position in the pseudo-random tie-breaking order to its slot, which is its
   * index in this table's arrays.
   */
  int[] slotAt = new int[0];

  /** A bit set, indexed by position, of the nodes that may receive new tasks. */
  long[] ready = new long[0];

  final Levels levels = new Levels();

  /** The indexes in this table of the nodes whose free CPU or memory has recently changed. */
  final Journal roomChanges = new Journal(ROOM_CHANGES);

  /**
   * The table indexes of the nodes that were recently added, removed or changed. A change concerns
   * a property of the node itself, such as its availability or labels.
   */
  final Journal propertyChanges = new Journal(PROPERTY_CHANGES);

  final ImageCensus images = new ImageCensus();

  /**
   * A counter that increases whenever the nodes are shuffled into a new order for breaking ties.
   * Bit sets of nodes use a node's position in that order as the bit index. A bit set is therefore
   * invalid once this counter has changed.
   */
  long positionEpoch;

  NodeTable(long seed) {
    this.seed = seed;
  }

  /** Returns the exclusive upper bound of the indexes (slots) of the nodes in this table. */
  int slotCount() {
    return slotCount;
  }

  /** Returns a node's index (slot) in this table, or -1 if the node is unknown. */
  int slotOf(NodeId id) {
    Integer slot = slots.get(id);
    return slot == null ? -1 : slot;
  }

  /**
   * Returns the node at the given index of this table, or null if the index is unused or its node
   * was removed.
   */
  @Nullable Node nodeIn(int slot) {
    return nodes[slot];
  }

  NodeId idIn(int slot) {
    return ids[slot];
  }

  /**
   * Returns the index of a node in this table's arrays, and allocates an index if the node is not
   * known yet. This class calls such an index a slot.
   */
  int claimSlot(NodeId id) {
    Integer known = slots.get(id);
    if (known != null) {
      return known;
    }
    int slot = freeCount > 0 ? freeSlots[--freeCount] : newSlot();
    slots.put(id, slot);
    ids[slot] = id;
    nodes[slot] = null;
    totals[slot] = Resources.NONE;
    freeCpu[slot] = 0;
    freeMemory[slot] = 0;
    tasks[slot] = 0;
    held[slot] = 0;
    generic[slot] = null;
    ports[slot] = null;
    positions[slot] = -1;
    return slot;
  }

  private int newSlot() {
    if (slotCount > Rank.MAX_COUNT) {
      throw new IllegalStateException("more than " + Rank.MAX_COUNT + " nodes are not supported");
    }
    if (slotCount == nodes.length) {
      int length = Math.max(16, slotCount * 2);
      nodes = Arrays.copyOf(nodes, length);
      ids = Arrays.copyOf(ids, length);
      totals = Arrays.copyOf(totals, length);
      generic = Arrays.copyOf(generic, length);
      ports = Arrays.copyOf(ports, length);
      held = Arrays.copyOf(held, length);
      freeCpu = Arrays.copyOf(freeCpu, length);
      freeMemory = Arrays.copyOf(freeMemory, length);
      tasks = Arrays.copyOf(tasks, length);
      positions = Arrays.copyOf(positions, length);
    }
    return slotCount++;
  }

  /**
   * Adds or updates a node, and returns the node's index in this table. Returns -1 instead if the
   * update changes nothing that affects the placement of tasks.
   */
  int put(Node node) {
    int slot = claimSlot(node.id());
    Node before = nodes[slot];
    nodes[slot] = node;
    if (before == null) {
      inPosition = false;
    } else if (!differs(before, node)) {
      return -1;
    } else if (inPosition) {
      Bits.set(ready, positions[slot], node.isSchedulable());
    }
    propertyChanges.add(slot);
    Resources total = node.capacity();
    if (!total.equals(totals[slot])) {
      Resources old = totals[slot];
      totals[slot] = total;
      freeCpu[slot] += total.nanoCpus() - old.nanoCpus();
      freeMemory[slot] += total.memoryBytes() - old.memoryBytes();
      roomChanges.add(slot);
      if (generic[slot] != null || !total.generic().isEmpty()) {
        genericIn(slot).advertise(total.generic());
      }
    }
    return slot;
  }

  private static boolean differs(Node before, Node after) {
    return before.isSchedulable() != after.isSchedulable() || differsInProperties(before, after);
  }

  /** Checks whether a node has changed in a property that constraints or filters can inspect. */
  static boolean differsInProperties(Node before, Node after) {
    return before.role() != after.role()
        || !before.status().address().equals(after.status().address())
        || !Objects.equals(before.spec(), after.spec())
        || !before.description().equals(after.description());
  }

  /** Removes a node and returns its slot, or -1 if the node was unknown. */
  int remove(NodeId id) {
    int slot = slotOf(id);
    if (slot < 0 || nodes[slot] == null) {
      return -1;
    }
    nodes[slot] = null;
    propertyChanges.add(slot);
    inPosition = false;
    return slot;
  }

  /**
   * Frees a row of this table for reuse, provided that the row's node was removed and no task holds
   * resources on that node. Returns whether the row was freed.
   */
  boolean freeIfUnused(int slot) {
    if (nodes[slot] != null || held[slot] > 0 || !slots.remove(ids[slot], slot)) {
      return false;
    }
    if (freeCount == freeSlots.length) {
      freeSlots = Arrays.copyOf(freeSlots, Math.max(16, freeCount * 2));
    }
    freeSlots[freeCount++] = slot;
    return true;
  }

  /** Reserves the resources and host ports of one task on a node. */
  void hold(int slot, TaskGroup group, List<GenericResource> assigned) {
    held[slot]++;
    if (group.cpu != 0 || group.memory != 0) {
      freeCpu[slot] -= group.cpu;
      freeMemory[slot] -= group.memory;
      roomChanges.add(slot);
    }
    if (!assigned.isEmpty()) {
      genericIn(slot).hold(assigned);
    }
    if (group.ports.length > 0) {
      portsIn(slot).open(group.ports);
    }
  }

  void release(int slot, TaskGroup group, List<GenericResource> assigned) {
    held[slot]--;
    if (group.cpu != 0 || group.memory != 0) {
      freeCpu[slot] += group.cpu;
      freeMemory[slot] += group.memory;
      roomChanges.add(slot);
    }
    if (!assigned.isEmpty()) {
      genericIn(slot).release(assigned);
    }
    if (group.ports.length > 0) {
      portsIn(slot).close(group.ports);
    }
  }

  /** Increments the task count of a node. */
  void countUp(int slot) {
    int count = tasks[slot]++;
    if (inPosition && positions[slot] >= 0) {
      levels.remove(positions[slot], Math.min(count, Rank.MAX_COUNT));
      levels.add(positions[slot], Math.min(count + 1, Rank.MAX_COUNT));
    }
  }

  void countDown(int slot) {
    int count = tasks[slot]--;
    if (inPosition && positions[slot] >= 0) {
      levels.remove(positions[slot], Math.min(count, Rank.MAX_COUNT));
      levels.add(positions[slot], Math.min(count - 1, Rank.MAX_COUNT));
    }
  }

  boolean hasGeneric(int slot, List<GenericResource> wanted) {
    GenericPool pool = generic[slot];
    return wanted.isEmpty() || (pool != null && pool.covers(wanted));
  }

  List<GenericResource> chooseGeneric(int slot, List<GenericResource> wanted) {
    return wanted.isEmpty() ? List.of() : genericIn(slot).choose(wanted);
  }

  boolean hasPortOpen(int slot, int[] wanted) {
    PortCounts open = ports[slot];
    return open != null && open.anyOf(wanted);
  }

  /**
   * Returns the reserved fraction of a node's CPU or memory, whichever is larger. The result can
   * exceed 1 if the node's capacity has been reduced.
   */
  double fullness(int slot) {
    Resources total = totals[slot];
    double cpu = share(total.nanoCpus(), freeCpu[slot]);
    return Math.max(cpu, share(total.memoryBytes(), freeMemory[slot]));
  }

  private static double share(long total, long free) {
    return total == 0 ? 0 : (double) (total - free) / total;
  }

  private GenericPool genericIn(int slot) {
    GenericPool pool = generic[slot];
    if (pool == null) {
      pool = new GenericPool();
      generic[slot] = pool;
    }
    return pool;
  }

  private PortCounts portsIn(int slot) {
    PortCounts counts = ports[slot];
    if (counts == null) {
      counts = new PortCounts();
      ports[slot] = counts;
    }
    return counts;
  }

  /**
   * Recomputes each node's position in the pseudo-random order that breaks ties between equally
   * good nodes. Does nothing unless a node was added or removed since the last call.
   */
  void arrange() {
    if (inPosition) {
      return;
    }
    inPosition = true;
    positionEpoch++;
    long[] lots = new long[slotCount];
    int count = 0;
    for (int slot = 0; slot < slotCount; slot++) {
      positions[slot] = -1;
      if (nodes[slot] != null) {
        lots[count++] = lot(ids[slot]) << SLOT_BITS | slot;
      }
    }
    Arrays.sort(lots, 0, count);
    settleTies(lots, count);
    slotAt = new int[count];
    ready = new long[Bits.words(count)];
    levels.reset(ready.length);
    for (int position = 0; position < count; position++) {
      int slot = (int) lots[position] & Rank.MAX_COUNT;
      slotAt[position] = slot;
      positions[slot] = position;
      Bits.set(ready, position, Objects.requireNonNull(nodes[slot]).isSchedulable());
      levels.add(position, Math.min(tasks[slot], Rank.MAX_COUNT));
    }
  }

  /** Returns the slots of all nodes, ordered by node id. */
  int[] slotsById() {
    long[] keys = new long[slotCount];
    int count = 0;
    for (int slot = 0; slot < slotCount; slot++) {
      if (nodes[slot] != null) {
        long unsigned = ids[slot].hi() ^ Long.MIN_VALUE;
        keys[count++] = unsigned >> SLOT_BITS << SLOT_BITS | slot;
      }
    }
    Arrays.sort(keys, 0, count);
    settleTies(keys, count);
    int[] slots = new int[count];
    for (int i = 0; i < count; i++) {
      slots[i] = (int) keys[i] & Rank.MAX_COUNT;
    }
    return slots;
  }

  private long lot(NodeId id) {
    return mix(mix(seed ^ id.hi()) ^ id.lo());
  }

  private static long mix(long bits) {
    long z = bits + 0x9E3779B97F4A7C15L;
    z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
    z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
    return z ^ z >>> 31;
  }

  /**
   * Orders entries with equal sort keys by node id. Ordering them by slot would make the result
   * depend on the order in which the nodes were added.
   */
  private void settleTies(long[] lots, int count) {
    for (int i = 1; i < count; i++) {
      for (int j = i; j > 0 && lots[j] >> SLOT_BITS == lots[j - 1] >> SLOT_BITS; j--) {
        NodeId left = ids[(int) lots[j - 1] & Rank.MAX_COUNT];
        NodeId right = ids[(int) lots[j] & Rank.MAX_COUNT];
        if (left.compareTo(right) <= 0) {
          break;
        }
        long swap = lots[j];
        lots[j] = lots[j - 1];
        lots[j - 1] = swap;
      }
    }
  }
}
