package io.swarm4j.scheduler.internal;

/**
 * Selects nodes for the spread strategy, beginning with the nodes that have the fewest tasks.
 * {@link Levels} already keeps the nodes sorted by task count, so most nodes never have to be
 * examined.
 *
 * <p>The selector first offers the nodes that run no task of the service. It reads them from {@link
 * Levels}, or sorts them in a heap if only a few of them are eligible. It then offers the nodes
 * that already run tasks of the service, which it also sorts in a heap.
 */
final class LevelFill implements NodeSelector {
  /**
   * The number of full nodes that the selector tries one by one. After that many, it removes all
   * nodes without enough free CPU or memory from its candidates at once.
   */
  private static final int MAX_MISSES = 32;

  private final ClusterModel model;
  private final NodeTable nodes;
  private final LongHeap heap = new LongHeap();
  private TaskGroup group;
  private Stage stage = Stage.DONE;
  private long[] candidates = new long[0];
  private int words;
  private int level;
  private int word;
  private long[] atLevel = new long[0];
  private long bits;
  private int misses;

  private enum Stage {
    LEVELS,
    HEAP_OF_NEW,
    HEAP,
    DONE
  }

  @SuppressWarnings("NullAway") // The group is set by begin() before it is read.
  LevelFill(ClusterModel model) {
    this.model = model;
    this.nodes = model.nodes;
  }

  /**
   * Discards the state of the previous placement, and prepares to choose nodes for the given group
   * of tasks. All nodes are considered.
   */
  LevelFill begin(TaskGroup newGroup) {
    group = newGroup;
    nodes.arrange();
    heap.clear();
    misses = 0;
    words = nodes.ready.length;
    if (candidates.length != words) {
      candidates = new long[words];
    }
    long[] nature = group.nature.set.bits();
    for (int i = 0; i < words; i++) {
      candidates[i] = nodes.ready[i] & nature[i];
    }
    group.service.removeFrom(candidates);
    leaveOutFailing();
    if (group.room != null && group.room.isScarce) {
      keepThoseWithRoom(group.room);
    } else {
      chooseWay(count());
    }
    return this;
  }

  /**
   * Resets this selector to place the tasks of the given group. The candidate nodes are the first
   * {@code count} entries of {@code slots}, which are {@link NodeTable} indexes.
   */
  LevelFill begin(TaskGroup newGroup, int[] slots, int count) {
    group = newGroup;
    nodes.arrange();
    heap.clear();
    stage = Stage.HEAP;
    long[] nature = group.nature.set.bits();
    for (int i = 0; i < count; i++) {
      addIfEligible(slots[i], nature);
    }
    heap.order();
    return this;
  }

  private void leaveOutFailing() {
    FailureLog failures = group.failures;
    if (failures == null) {
      return;
    }
    IntCounts byNode = failures.byNode();
    for (int place = 0; place < byNode.places(); place++) {
      int slot = byNode.keyAt(place);
      if (slot >= 0 && failures.weighing(slot) > 0 && nodes.positions[slot] >= 0) {
        Bits.set(candidates, nodes.positions[slot], false);
      }
    }
  }

  private int count() {
    int count = 0;
    for (int i = 0; i < words; i++) {
      count += Long.bitCount(candidates[i]);
    }
    return count;
  }

  private void keepThoseWithRoom(NodeSet.Shared room) {
    long[] withRoom = room.set.bits();
    int inRoom = 0;
    int count = 0;
    for (int i = 0; i < words; i++) {
      inRoom += Long.bitCount(withRoom[i]);
      candidates[i] &= withRoom[i];
      count += Long.bitCount(candidates[i]);
    }
    room.isScarce = inRoom < nodes.slotAt.length / 2;
    chooseWay(count);
  }

  /**
   * Chooses how to visit the candidate nodes in the order of their task counts. Normally this scans
   * {@link Levels}, an index of all nodes by task count. If there are only a few candidates, it
   * builds a heap of them instead, because that is cheaper.
   */
  private void chooseWay(int count) {
    if (count > nodes.levels.used() * words / 8) {
      stage = Stage.LEVELS;
      level = -1;
      word = words;
      bits = 0;
      return;
    }
    stage = Stage.HEAP_OF_NEW;
    for (int i = 0; i < words; i++) {
      for (long left = candidates[i]; left != 0; left &= left - 1) {
        int position = i << 6 | Long.numberOfTrailingZeros(left);
        heap.add(Rank.of(0, 0, nodes.tasks[nodes.slotAt[position]], position));
      }
    }
    heap.order();
  }

  @Override
  public int next() {
    while (stage != Stage.DONE) {
      int slot = stage == Stage.LEVELS ? nextFromLevels() : nextFromHeap();
      if (slot >= 0) {
        return slot;
      }
    }
    return -1;
  }

  /**
   * Reserves room on the next candidate node, and returns the node's index in the {@link
   * NodeTable}. The nodes are visited in ascending order of their task count. Returns -1 when no
   * candidate is left, after which the selector continues with the nodes in its heap.
   */
  private int nextFromLevels() {
    while (stage == Stage.LEVELS) {
      while (bits == 0) {
        if (++word >= words) {
          level = nodes.levels.next(level + 1);
          if (level < 0) {
            addNodesOfService();
            return -1;
          }
          atLevel = nodes.levels.at(level);
          word = 0;
        }
        bits = atLevel[word] & candidates[word];
      }
      int position = word << 6 | Long.numberOfTrailingZeros(bits);
      bits &= bits - 1;
      Bits.set(candidates, position, false);
      int slot = nodes.slotAt[position];
      if (model.checks.hasRoom(group, slot)) {
        model.take(group, slot);
        return slot;
      }
      if (++misses == MAX_MISSES && group.room != null) {
        keepThoseWithRoom(group.room);
      }
    }
    return -1;
  }

  private int nextFromHeap() {
    while (!heap.isEmpty()) {
      long rank = heap.top();
      int slot = nodes.slotAt[Rank.position(rank)];
      if (!model.checks.hasRoom(group, slot)) {
        heap.removeTop();
        continue;
      }
      model.take(group, slot);
      if (stage == Stage.HEAP_OF_NEW) {
        // Removes the node, because it now has a task of the service and the heap holds only nodes
        // without one. When the heap is empty, addNodesOfService refills it with the nodes that
        // have such tasks.
        heap.removeTop();
      } else {
        heap.replaceTop(rank(slot));
      }
      return slot;
    }
    if (stage == Stage.HEAP_OF_NEW) {
      addNodesOfService();
    } else {
      stage = Stage.DONE;
    }
    return -1;
  }

  private void addNodesOfService() {
    stage = Stage.HEAP;
    long[] nature = group.nature.set.bits();
    IntCounts counts = group.service.counts;
    for (int place = 0; place < counts.places(); place++) {
      if (counts.keyAt(place) >= 0) {
        addIfEligible(counts.keyAt(place), nature);
      }
    }
    FailureLog failures = group.failures;
    if (failures != null) {
      IntCounts byNode = failures.byNode();
      for (int place = 0; place < byNode.places(); place++) {
        int slot = byNode.keyAt(place);
        if (slot >= 0 && failures.weighing(slot) > 0 && counts.get(slot) == 0) {
          addIfEligible(slot, nature);
        }
      }
    }
    heap.order();
  }

  private void addIfEligible(int slot, long[] nature) {
    int position = nodes.positions[slot];
    if (position >= 0 && Bits.has(nodes.ready, position) && Bits.has(nature, position)) {
      heap.add(rank(slot));
    }
  }

  private long rank(int slot) {
    return Rank.of(
        group.weighingFailures(slot),
        group.service.counts.get(slot),
        nodes.tasks[slot],
        nodes.positions[slot]);
  }
}
