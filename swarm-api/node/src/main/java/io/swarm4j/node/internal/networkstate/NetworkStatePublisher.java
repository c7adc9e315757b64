package io.swarm4j.node.internal.networkstate;

import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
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
 * Publishes to each worker {@linkplain NetworkInterest the state that its data plane needs}. A
 * commit costs work for the workers that it concerns, and none for the others.
 *
 * <p>After a publication to many workers it pauses, and publishes the commits of that time as one.
 * Otherwise each of thousands of nodes that connect would cost a message to all others. Belongs to
 * the manager's loop.
 */
public final class NetworkStatePublisher {
  /** The most workers that a publication may go to without a pause after it. */
  static final int FEW = 50;

  /**
   * How many times as long changes of nodes alone are gathered: no stop of a task waits for them.
   */
  private static final int PAUSES_FOR_NODES = 10;

  private final Loop loop;
  private final Supplier<View> views;
  private final Map<NodeId, NetworkSubscription> byNode = new LinkedHashMap<>();
  private final TopicIndex<NetworkSubscription> byTopic = new TopicIndex<>();
  private final Set<Id> changed = new LinkedHashSet<>();

  /** Nodes whose interest may have changed. */
  private final Set<NodeId> touched = new LinkedHashSet<>();

  /** Null until a subscriber has a data plane. */
  private @Nullable NetworkStateTable table;

  /** Pauses that are left until changes of nodes alone are published. */
  private int pauses;

  private boolean urgent;
  private Timer pause = Timer.NONE;

  /** Publishes the committed state that {@code views} gives. */
  public NetworkStatePublisher(Loop loop, Supplier<View> views) {
    this.loop = loop;
    this.views = views;
  }

  /** Brings a worker up to date, and keeps it so, instead of an earlier session of it. */
  public void subscribe(NetworkSubscription subscription) {
    NetworkSubscription earlier = byNode.put(subscription.node, subscription);
    if (earlier != null) {
      byTopic.remove(earlier, earlier.interest().topics());
    }
    reconsider(subscription, null);
  }

  /** Whether a session of this worker has a subscription. */
  public boolean serves(NodeId worker) {
    return byNode.containsKey(worker);
  }

  /** Idempotent. */
  public void unsubscribe(NetworkSubscription subscription) {
    if (byNode.remove(subscription.node, subscription)) {
      byTopic.remove(subscription, subscription.interest().topics());
    }
  }

  /** Ends all subscriptions: a follower's state can change without commits, by a snapshot. */
  public void reset() {
    List.copyOf(byNode.values()).forEach(this::unsubscribe);
    table = null;
    changed.clear();
    touched.clear();
  }

  /** Publishes a commit, now or after the pause. */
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
        urgent |= change.before() instanceof Node before && hasMoved(before, node);
      } else {
        urgent = true;
      }
    }
    publishIfDue();
  }

  /** Traffic to its tasks is lost until the others know. */
  private static boolean hasMoved(Node before, Node after) {
    return NetworkInterest.hasRegistered(before)
        && !(before.status().address().equals(after.status().address())
            && before.description().dataPathAddress().equals(after.description().dataPathAddress())
            && Objects.equals(before.description().relay(), after.description().relay()));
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
      takeTouched().forEach(subscription -> reconsider(subscription, null));
    } else {
      Collection<Update> updates = table.advance(views.get(), changed);
      changed.clear();
      updates.forEach(update -> touch(update.latest()));
      told = send(new Publication(table, updates));
    }
    if (told > FEW) {
      pauses = PAUSES_FOR_NODES;
      pause(ManagerNetwork.PAUSE_PER_NODE.multipliedBy(told));
    }
  }

  /** Returns the number of workers that it concerns. */
  private int send(Publication publication) {
    Set<NetworkSubscription> told = new HashSet<>();
    for (NetworkSubscription each : takeTouched()) {
      if (reconsider(each, publication)) {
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

  /** Notes whose interest an object that has changed bears on. */
  private void touch(StoreObject object) {
    if (object instanceof Task task && task.nodeId() != null) {
      touched.add(task.nodeId());
    } else if (object instanceof Network network && network.spec().ingress()) {
      touched.addAll(byNode.keySet());
    }
  }

  /**
   * Whether the worker has another interest, under which it is now up to date.
   *
   * @param unsent null for a worker that was sent nothing yet
   */
  private boolean reconsider(NetworkSubscription subscription, @Nullable Publication unsent) {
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
