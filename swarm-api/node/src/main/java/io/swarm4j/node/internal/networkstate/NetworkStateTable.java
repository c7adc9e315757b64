package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.node.internal.networkstate.ObjectBatch.Step;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.View;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The network state as it was last sent to the worker nodes. Each object is reduced to the fields
 * that workers need, and is encoded only once for all workers.
 *
 * <p>The objects are indexed by topic and by bucket. A topic is a key to which workers subscribe,
 * usually a network id. A bucket is a group of objects that share one checksum. This class is not
 * thread-safe.
 */
final class NetworkStateTable {
  private final List<Map<Id, Row>> buckets =
      Stream.<Map<Id, Row>>generate(HashMap::new).limit(StateChecksums.BUCKETS).toList();
  private final Map<Integer, ObjectBatch> commonBuckets = new HashMap<>();
  private final TopicIndex<Row> index = new TopicIndex<>();
  private View view;
  private NetworkInterest common;

  /**
   * An object in the form in which it is sent to workers, with its bytes and its hash for the
   * {@link StateChecksums}.
   */
  record Encoded(StoreObject object, Payload bytes, long hash) {
    static Encoded of(StoreObject object) {
      byte[] bytes = ObjectBatch.FORMAT.encode(object);
      return new Encoded(object, new Payload(bytes), StateChecksums.hash(object.id(), bytes));
    }
  }

  /**
   * One version of a stored object, reduced to the fields that data planes need. The row also holds
   * the object's cached encodings and its topics. A topic is a key, usually a network id, to which
   * worker nodes subscribe in order to receive the object.
   */
  static final class Row {
    final StoreObject object;
    final Set<NetworkId> topics;
    private @Nullable Encoded whole;
    private @Nullable Map<BitSet, Encoded> restricted;

    private Row(StoreObject object, Set<NetworkId> topics) {
      this.object = object;
      this.topics = topics;
    }

    /**
     * Returns this row's object encoded for one worker node, without the parts that the worker does
     * not need. Returns null if the worker does not need the object at all.
     *
     * @param interest the part of the network state that the worker needs
     */
    @Nullable Encoded seenBy(NetworkInterest interest) {
      if (!interest.includes(object, topics)) {
        return null;
      }
      BitSet hidden = interest.hidden(object);
      if (hidden.isEmpty()) {
        whole = whole == null ? Encoded.of(object) : whole;
        return whole;
      }
      restricted = restricted == null ? new HashMap<>(2) : restricted;
      return restricted.computeIfAbsent(hidden, _ -> Encoded.of(interest.restrict(object)));
    }
  }

  /**
   * The change of one object in the network state.
   *
   * @param before the object before the change, or null if it did not exist or no data plane needed
   *     it
   * @param after the object after the change, or null if it no longer exists or no data plane needs
   *     it
   */
  record Update(@Nullable Row before, @Nullable Row after) {
    StoreObject latest() {
      return Objects.requireNonNull(after == null ? before : after).object;
    }

    /**
     * Returns whether this update changes which worker nodes receive a service. Nodes receive
     * objects by subscribing to topics, so this is the case if the service's topics have changed.
     */
    boolean movesService() {
      return before != null
          && after != null
          && after.object instanceof Service
          && !before.topics.equals(after.topics);
    }

    /**
     * Returns this update in the form in which one worker node receives it. Each worker receives
     * only the part of the network state that it needs.
     *
     * @param former the part that the worker needed before the update
     * @param next the part that the worker needs after the update
     */
    Step seenBy(NetworkInterest former, NetworkInterest next) {
      return new Step(
          before == null ? null : before.seenBy(former), after == null ? null : after.seenBy(next));
    }

    /**
     * Returns the topics that the changed object had before the change or has after it. A topic is
     * a subscription key, usually a network id. A worker node receives the object if it subscribes
     * to one of the object's topics.
     */
    Set<NetworkId> topics() {
      Set<NetworkId> topics = new HashSet<>(before == null ? Set.of() : before.topics);
      topics.addAll(after == null ? Set.of() : after.topics);
      return topics;
    }

    /**
     * Returns the topics whose subscribers must be notified of this update. Worker nodes subscribe
     * to topics, which are usually network ids.
     *
     * <p>If the updated object is a node and only its network attachments have changed, the result
     * contains just the affected networks. Workers on other networks are then not notified.
     */
    Set<NetworkId> audience() {
      if (before != null
          && before.object instanceof Node was
          && after != null
          && after.object instanceof Node is
          && was.with().attachments(is.attachments()).build().equals(is)) {
        return Stream.concat(was.attachments().stream(), is.attachments().stream())
            .filter(each -> was.attachments().contains(each) != is.attachments().contains(each))
            .map(Attachment::network)
            .collect(Collectors.toSet());
      }
      return topics();
    }
  }

  NetworkStateTable(View first) {
    view = first;
    common = NetworkInterest.common(first);
    first.objects().forEach(object -> refresh(object.id(), _ -> {}));
  }

  View view() {
    return view;
  }

  List<Row> rows(Set<NetworkId> topics) {
    return index.find(topics);
  }

  /**
   * Returns the row of this table for {@code object}, which must be the cluster object or a
   * network. Such objects always have a row.
   */
  Row row(StoreObject object) {
    return Objects.requireNonNull(bucketOf(object.id()).get(object.id()));
  }

  private Map<Id, Row> bucketOf(Id id) {
    return buckets.get(StateChecksums.bucket(id));
  }

  /**
   * Returns the part of the network state that is sent to every worker node with a data plane,
   * regardless of the tasks that the node runs.
   */
  NetworkInterest common() {
    return common;
  }

  /**
   * Returns the objects in one bucket that are sent to every worker node. The network state is
   * divided into buckets by object id, and each bucket has a checksum. The returned batch is
   * cached, and is meant for a worker that has no objects of this bucket yet.
   */
  ObjectBatch commonBucket(int bucket) {
    return commonBuckets.computeIfAbsent(
        bucket,
        _ ->
            ObjectBatch.of(
                buckets.get(bucket).values().stream()
                    .map(row -> new Step(null, row.seenBy(common)))
                    .filter(Step::changes)
                    .toList()));
  }

  /**
   * Brings this table up to date with {@code later}, a newer view of the swarm's state. Returns the
   * old and the new version of each row that has changed.
   *
   * @param changed the ids of all objects that were written or deleted since the previous view
   */
  Collection<Update> advance(View later, Set<Id> changed) {
    view = later;
    Map<Id, Update> updates = new LinkedHashMap<>();
    Consumer<Update> note = update -> updates.put(update.latest().id(), update);
    changed.stream().filter(id -> !(id instanceof TaskId)).forEach(id -> refresh(id, note));
    // Collects the scopes in which a network has changed, so that their services can be evaluated
    // again. A service refers to its networks by name, so creating or removing a network changes
    // which worker nodes need the service.
    List<String> scopes =
        updates.values().stream()
            .map(Update::latest)
            .filter(Network.class::isInstance)
            .map(StoreObject::scope)
            .distinct()
            .toList();
    if (!scopes.isEmpty()) {
      common = NetworkInterest.common(view);
      commonBuckets.clear();
    }
    scopes.forEach(scope -> view.in(scope).services().forEach(each -> refresh(each.id(), note)));
    for (Update update : List.copyOf(updates.values())) {
      if (update.latest() instanceof Service service
          && (update.before() == null || update.after() == null || update.movesService())) {
        view.tasksOf(service.id()).forEach(task -> refresh(task.id(), note));
      }
    }
    changed.stream().filter(TaskId.class::isInstance).forEach(id -> refresh(id, note));
    return updates.values();
  }

  private void refresh(Id id, Consumer<Update> changed) {
    Map<Id, Row> rows = bucketOf(id);
    Row before = rows.get(id);
    Row after = rowOf(view.object(id));
    boolean same =
        before == null
            ? after == null
            : after != null
                && before.object.equals(after.object)
                && before.topics.equals(after.topics);
    if (same) {
      return;
    }
    if (before != null) {
      rows.remove(id);
      index.remove(before, before.topics);
    }
    if (after != null) {
      rows.put(id, after);
      index.add(after, after.topics);
    }
    commonBuckets.remove(StateChecksums.bucket(id));
    changed.accept(new Update(before, after));
  }

  private @Nullable Row rowOf(@Nullable StoreObject object) {
    if (object == null) {
      return null;
    }
    Set<NetworkId> topics;
    if (object instanceof Task task) {
      Row service = bucketOf(task.serviceId()).get(task.serviceId());
      topics = service != null && NetworkInterest.hasAddress(task) ? service.topics : Set.of();
    } else {
      topics = NetworkInterest.topicsOf(object, view);
    }
    return topics.isEmpty() ? null : new Row(NetworkStateProjection.of(object), topics);
  }
}
