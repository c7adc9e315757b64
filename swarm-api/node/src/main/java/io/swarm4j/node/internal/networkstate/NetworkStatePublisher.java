package io.swarm4j.node.internal.networkstate;

import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.node.internal.networkstate.NetworkStateTable.Update;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends each worker node the objects that it needs to route the traffic of its tasks, and then the
 * changes to those objects. {@link NetworkInterest} selects the objects for a worker.
 *
 * <p>The publisher holds a {@link NetworkStateTable} with the last published state. It also holds
 * the workers' subscriptions, indexed by topic. A topic is usually the id of a network that the
 * worker uses. A commit therefore causes work only for the workers that it affects. All methods
 * must be called on the manager's loop.
 *
 * <p>After sending an update to many workers, the publisher pauses. All commits during the pause
 * are combined into one update. This delays changes. Without the pause, each of thousands of
 * connecting nodes would cause a message to all other nodes.
 */
public final class NetworkStatePublisher {
  /**
   * The threshold for batching. After an update has been sent to more worker nodes than this, the
   * publisher pauses and combines further changes into one update.
   */
  static final int MAX_WORKERS_WITHOUT_PAUSE = 50;

  /**
   * The number of pauses for which changes that affect only node objects are held back. The
   * publisher pauses after each update that goes to many workers, and sends other changes after a
   * single pause. Node changes can wait longer, because no stopping task has to wait for their
   * delivery.
   */
  private static final int PAUSES_FOR_NODES = 10;

  private final Loop loop;
  private final Supplier<View> views;
  private final Map<NodeId, NetworkSubscription> byNode = new LinkedHashMap<>();
  private final TopicIndex<NetworkSubscription> byTopic = new TopicIndex<>();
  private final Set<Id> changed = new LinkedHashSet<>();

  /**
   * The nodes whose {@link NetworkInterest} may have changed since the last update was sent. A
   * node's interest determines which part of the network state it receives.
   */
  private final Set<NodeId> touched = new LinkedHashSet<>();

  /** The last published state, or null until the first subscriber with a data plane needs it. */
  private @Nullable NetworkStateTable table;

  /**
   * The number of pauses that remain before the next update is sent, unless an urgent change ends
   * the wait earlier. The publisher pauses after a large update in order to batch further changes.
   * Changes that affect only node objects wait until this count is zero.
   */
  private int pauses;

  private boolean urgent;
  private Timer pause = Timer.NONE;

  /** Creates a publisher for the committed state that {@code views} returns. */
  public NetworkStatePublisher(Loop loop, Supplier<View> views) {
    this.loop = loop;
    this.views = views;
  }

  /**
   * Sends a worker the current network state and subscribes it to changes. An earlier subscription
   * of the same node is replaced.
   */
  public void subscribe(NetworkSubscription subscription) {
    NetworkSubscription earlier = byNode.put(subscription.node, subscription);
    if (earlier != null) {
      byTopic.remove(earlier, earlier.interest().topics());
    }
    updateInterest(subscription, null);
  }

  /** Returns whether the worker currently has a subscription. */
  public boolean serves(NodeId worker) {
    return byNode.containsKey(worker);
  }

  /**
   * Removes a subscription. Does nothing if the subscription has already been removed or replaced.
   */
  public void unsubscribe(NetworkSubscription subscription) {
    if (byNode.remove(subscription.node, subscription)) {
      byTopic.remove(subscription, subscription.interest().topics());
    }
  }

  /**
   * Removes all subscriptions and discards the published network state, because this manager has
   * lost leadership.
   *
   * <p>This class tracks the state by observing commits. A follower's state can also be replaced by
   * a snapshot, which produces no commits, so a follower could not keep the published state up to
   * date.
   */
  public void reset() {
    List.copyOf(byNode.values()).forEach(this::unsubscribe);
    table = null;
    changed.clear();
    touched.clear();
  }

  /** Publishes the changes of a commit, either immediately or after the current pause. */
  public void follow(Commit commit) {
    if (table == null && byNode.isEmpty()) {
      return;
    }
    for (Change change : commit.changes()) {
      if (table != null) {
        changed.add(change.id());
      }
      if (change.latest() instanceof Node node) {
        touched.add(node.id());
        urgent |=
            change.before() instanceof Node before
                && (hasMoved(before, node) || isAwaited(before) != isAwaited(node));
      } else {
        urgent = true;
      }
    }
    publishIfDue();
  }

  /**
   * Returns whether the address of a registered node has changed. Such a change is urgent, because
   * traffic to the node's tasks is lost until the other nodes know the new address.
   */
  private static boolean hasMoved(Node before, Node after) {
    return NetworkInterest.hasRegistered(before)
        && !(before.status().address().equals(after.status().address())
            && before.description().dataPathAddress().equals(after.description().dataPathAddress())
            && Objects.equals(before.description().relay(), after.description().relay()));
  }

  /** Checks whether the other nodes must probe or avoid a node's tasks. */
  private static boolean isAwaited(Node node) {
    return RestartNotice.isAway(node) || CrashNotice.isAwaited(node);
  }

  private void publishIfDue() {
    if (pauses == 0 || (urgent && pauses < PAUSES_FOR_NODES)) {
      publish();
    }
  }

  private void publish() {
    urgent = false;
    int told = 0;
    if (table == null) {
      takeTouched().forEach(subscription -> updateInterest(subscription, null));
    } else {
      Collection<Update> updates = table.advance(views.get(), changed);
      changed.clear();
      updates.forEach(update -> touch(update.latest()));
      told = send(new Publication(table, updates));
    }
    if (told > MAX_WORKERS_WITHOUT_PAUSE) {
      pauses = PAUSES_FOR_NODES;
      pause(ManagerNetwork.PAUSE_PER_NODE.multipliedBy(told));
    }
  }

  /**
   * Sends a set of network state updates to the worker nodes that it affects, and returns the
   * number of these nodes.
   */
  private int send(Publication publication) {
    Set<NetworkSubscription> told = new HashSet<>();
    for (NetworkSubscription each : takeTouched()) {
      if (updateInterest(each, publication)) {
        told.add(each);
      }
    }
    for (NetworkSubscription each : byTopic.find(publication.audience())) {
      if (!told.contains(each) && each.follow(publication)) {
        told.add(each);
      }
    }
    return told.size();
  }

  private void pause(Duration length) {
    pause.cancel();
    pause =
        loop.schedule(
            length,
            () -> {
              if (--pauses > 0) {
                pause(length);
              }
              publishIfDue();
            });
  }

  private List<NetworkSubscription> takeTouched() {
    List<NetworkSubscription> taken =
        touched.stream().map(byNode::get).filter(Objects::nonNull).toList();
    touched.clear();
    return taken;
  }

  /**
   * Marks the nodes for which the needed part of the network state must be recomputed after a
   * change of the given object. A task affects its own node, and the ingress network affects all
   * subscribed nodes.
   */
  private void touch(StoreObject object) {
    if (object instanceof Task task && task.nodeId() != null) {
      touched.add(task.nodeId());
    } else if (object instanceof Network network && network.spec().ingress()) {
      touched.addAll(byNode.keySet());
    }
  }

  /**
   * Recomputes which network objects a worker node needs, since each node receives only a selection
   * of them. If the selection has changed, sends the node the objects that it now needs.
   *
   * @param unsent the updates that the node has not been sent yet, or null if the node has been
   *     sent nothing so far
   * @return whether the selection has changed, in which case the node is now up to date
   */
  private boolean updateInterest(NetworkSubscription subscription, @Nullable Publication unsent) {
    View view = table == null ? views.get() : table.view();
    NetworkInterest next = NetworkInterest.of(subscription.node, view);
    if (next.equals(subscription.interest())) {
      return false;
    }
    if (table == null) {
      table = new NetworkStateTable(view);
    }
    byTopic.remove(subscription, subscription.interest().topics());
    byTopic.add(subscription, next.topics());
    subscription.changeTo(next, table, unsent);
    return true;
  }
}
