package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Id;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.internal.FollowedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Applies the messages from {@link NetworkStatePublisher} to the copy of the network state that a
 * worker node's data plane reads.
 *
 * <p>If the node also runs a manager, the data plane reads that manager's state instead. The
 * receiver still keeps all objects that it was sent. This costs memory, but the leader then needs
 * to send only the differences in the next session.
 *
 * <p>This class is not thread-safe, and the node calls it on its {@code -watch} loop.
 */
public final class NetworkStateReceiver {
  static final Comparator<StoreObject> TASKS_LAST = Comparator.comparing(Task.class::isInstance);

  private final FollowedState state;
  private final Map<Id, StoreObject> objects = new LinkedHashMap<>();

  /**
   * The encoded bytes of each task and service, as last received. They are needed to decompress the
   * object's next version, because the leader uses them {@linkplain ObjectBatch#canBeBase as the
   * compression dictionary}.
   */
  private final Map<Id, Payload> encodings = new HashMap<>();

  private long revisionOfParts = -1;

  /**
   * The revision of the last update from the leader that was received in full. An update can
   * consist of several messages. The value is -1 while some of them are outstanding, and before the
   * first update.
   */
  private long complete = -1;

  public NetworkStateReceiver(FollowedState state) {
    this.state = state;
  }

  /** Applies a network state message from the leader. Messages of other types are ignored. */
  public void handle(FromManager news) {
    if (news instanceof NetworkDelta delta) {
      Set<Integer> cleared = Set.copyOf(delta.cleared());
      if (!cleared.isEmpty()) {
        objects.keySet().removeIf(id -> cleared.contains(StateChecksums.bucket(id)));
        encodings.keySet().retainAll(objects.keySet());
      }
      revisionOfParts = -1;
      apply(delta.revision(), delta.restart(), delta.more(), unpack(delta), delta.deletes());
    } else if (news instanceof Reachable older) {
      if (older.whole() && older.revision() != revisionOfParts) {
        objects.clear();
        encodings.clear();
      }
      revisionOfParts = older.more() ? older.revision() : -1;
      apply(older.revision(), older.whole(), older.more(), older.puts(), older.deletes());
    }
  }

  private List<StoreObject> unpack(NetworkDelta delta) {
    List<Payload> bases =
        delta.bases().stream().map(encodings::get).filter(Objects::nonNull).toList();
    List<StoreObject> puts = new ArrayList<>();
    for (Payload batch : delta.puts()) {
      ObjectBatch.unpack(
          batch,
          bases,
          (object, encoding) -> {
            puts.add(object);
            if (ObjectBatch.canBeBase(object)) {
              encodings.put(object.id(), new Payload(encoding));
            }
          });
    }
    return puts;
  }

  private void apply(
      long revision, boolean restart, boolean more, List<StoreObject> puts, List<Id> deletes) {
    puts.forEach(put -> objects.put(put.id(), put));
    deletes.forEach(objects::remove);
    deletes.forEach(encodings::remove);
    complete = more ? -1 : revision;
    if (!restart) {
      state.change(revision, puts.stream().sorted(TASKS_LAST).toList(), deletes);
    } else if (!more) {
      restart();
    }
  }

  /**
   * Switches the data plane to the network state that was received from the leader. This method is
   * called after the manager on this node has stopped, because the data plane used that manager's
   * state until then. Does nothing if the received state is incomplete, or older than the manager's
   * last state.
   */
  public void takeOver() {
    if (complete >= state.view().revision()) {
      restart();
    }
  }

  private void restart() {
    state.restart(complete, objects.values().stream().sorted(TASKS_LAST).toList());
  }
}
