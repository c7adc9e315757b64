package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Id;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Row;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Update;
import io.swarm4j.node.internal.networkstate.ObjectBatch.Step;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.node.internal.rpc.StateChecksums;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the messages that bring one worker node up to date with the {@link NetworkStateTable}.
 *
 * @param interest the part of the network state that the worker should have
 * @param resumable whether the worker understands the current format of {@link NetworkDelta}. A
 *     worker of the previous release does not. It receives its whole part of the network state
 *     again whenever its network configuration must be rebuilt
 */
record NetworkMessages(NetworkStateTable table, NetworkInterest interest, boolean resumable) {
  /**
   * The target number of objects in one network state message. The leader buffers roughly this many
   * objects for a worker node that reads slowly.
   */
  static final int OBJECTS_PER_MESSAGE = 1000;

  /**
   * Returns the messages that bring a worker's copy of the network state up to date at the start of
   * a session.
   *
   * <p>The state's objects are divided into buckets, and a bucket is sent only if its checksum
   * differs from the worker's. The objects that all workers receive are sent first, followed by the
   * objects that are specific to this worker.
   *
   * @param known the checksums of the state that the worker has from an earlier session, or null if
   *     it has none
   */
  List<FromManager> begin(@Nullable StateChecksums known) {
    if (!resumable) {
      return whole();
    }
    List<Step> own = steps(table.common(), candidates(table.common(), List.of()));
    StateChecksums wanted = new StateChecksums();
    for (int bucket = 0; bucket < StateChecksums.BUCKETS; bucket++) {
      table.commonBucket(bucket).hashes().forEach(wanted::toggle);
    }
    own.forEach(step -> step.toggleIn(wanted));
    BitSet stale = wanted.differences(known);
    own.removeIf(step -> !stale.get(StateChecksums.bucket(step.latest().id())));
    List<ObjectBatch> batches = new ArrayList<>();
    stale.stream()
        .mapToObj(table::commonBucket)
        .filter(each -> each.size() > 0)
        .forEach(batches::add);
    parts(own).forEach(part -> batches.add(ObjectBatch.of(part)));
    return deltas(true, stale.stream().boxed().toList(), batches);
  }

  /**
   * Returns the messages that send changes of the network state to a worker node. The worker must
   * already have all earlier changes. The list is empty if none of the changes affects the worker.
   */
  List<FromManager> follow(List<Update> updates) {
    return messages(steps(interest, updates), updates.stream().anyMatch(Update::movesService));
  }

  /**
   * Returns the messages that bring a worker node up to date when it needs a different part of the
   * network state than before. {@code former} selects the part that the worker has had so far. The
   * messages also carry the given updates.
   */
  List<FromManager> changeFrom(NetworkInterest former, List<Update> updates) {
    return messages(steps(former, candidates(former, updates)), true);
  }

  /**
   * Returns the object updates that a worker node may need after its interest has changed. The
   * interest is the part of the network state that the worker needs, and {@code former} is its
   * previous value.
   *
   * <p>An object can enter or leave that part without being modified. The result therefore contains
   * the given updates, plus a no-op update for each unmodified object that the worker may now see
   * differently.
   */
  private Collection<Update> candidates(NetworkInterest former, List<Update> updates) {
    Set<NetworkId> differing = new HashSet<>(interest.topics());
    differing.addAll(former.topics());
    differing.removeIf(
        topic -> interest.topics().contains(topic) && former.topics().contains(topic));
    List<Row> rows = table.rows(differing);
    rows.add(table.row(table.view().cluster()));
    if (!interest.hostSubnets().equals(former.hostSubnets())) {
      table.view().networks().forEach(network -> rows.add(table.row(network)));
    }
    Map<Id, Update> all = new LinkedHashMap<>();
    updates.forEach(update -> all.put(update.latest().id(), update));
    rows.forEach(row -> all.putIfAbsent(row.object.id(), new Update(row, row)));
    return all.values();
  }

  private List<Step> steps(NetworkInterest former, Collection<Update> updates) {
    return updates.stream()
        .map(update -> update.seenBy(former, interest))
        .filter(Step::changes)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private List<FromManager> messages(List<Step> steps, boolean otherServices) {
    boolean restart = otherServices || steps.size() > OBJECTS_PER_MESSAGE;
    if (steps.isEmpty()) {
      return List.of();
    } else if (resumable) {
      return deltas(
          restart, List.of(), parts(steps).stream().map(ObjectBatch::differences).toList());
    } else if (restart) {
      return whole();
    }
    List<StoreObject> puts =
        steps.stream()
            .filter(step -> step.to() != null)
            .map(Step::latest)
            .sorted(NetworkStateReceiver.TASKS_LAST)
            .toList();
    List<Id> deletes =
        steps.stream()
            .filter(step -> step.to() == null)
            .<Id>map(step -> step.latest().id())
            .toList();
    return List.of(new Reachable(table.view().revision(), false, false, puts, deletes));
  }

  private List<FromManager> whole() {
    List<List<StoreObject>> parts =
        parts(
            table.rows(interest.topics()).stream()
                .map(row -> row.seenBy(interest))
                .filter(Objects::nonNull)
                .map(NetworkStateTable.Encoded::object)
                .sorted(NetworkStateReceiver.TASKS_LAST)
                .toList());
    return IntStream.range(0, parts.size())
        .<FromManager>mapToObj(i ->
            new Reachable(
                table.view().revision(), true, i + 1 < parts.size(), parts.get(i), List.of()))
        .toList();
  }

  /**
   * Packs batches of network state objects into one or more messages for a worker node. After each
   * message, the worker's checksums match the objects that it has. If the session breaks between
   * two messages, the next session can therefore use the checksums to find what is missing.
   */
  private List<FromManager> deltas(
      boolean restart, List<Integer> cleared, List<ObjectBatch> batches) {
    List<FromManager> deltas = new ArrayList<>();
    Iterator<ObjectBatch> rest = batches.iterator();
    do {
      List<Payload> puts = new ArrayList<>();
      List<Id> deletes = new ArrayList<>();
      List<Long> hashes = new ArrayList<>();
      // Collects the ids of the objects whose previous encodings form the message's compression
      // dictionary. These ids never come from two batches. Each batch that uses a dictionary fills
      // a whole message, unless it is the last batch.
      List<Id> bases = new ArrayList<>();
      int size = 0;
      while (size < OBJECTS_PER_MESSAGE && rest.hasNext()) {
        ObjectBatch batch = rest.next();
        size += batch.size();
        puts.add(batch.puts());
        deletes.addAll(batch.deletes());
        hashes.addAll(batch.hashes());
        bases.addAll(batch.bases());
      }
      List<Integer> first = deltas.isEmpty() ? cleared : List.of();
      deltas.add(
          new NetworkDelta(
              table.view().revision(),
              restart,
              rest.hasNext(),
              first,
              puts,
              deletes,
              hashes,
              bases));
    } while (rest.hasNext());
    return deltas;
  }

  private static <T> List<List<T>> parts(List<T> all) {
    return IntStream.iterate(0, from -> from < all.size(), from -> from + OBJECTS_PER_MESSAGE)
        .mapToObj(from -> all.subList(from, Math.min(all.size(), from + OBJECTS_PER_MESSAGE)))
        .toList();
  }
}
