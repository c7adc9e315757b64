package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Id;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.FollowedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Applies on a worker what {@link NetworkStatePublisher} sends. It keeps the objects that it was
 * sent, also while the node follows a manager of its own, because the next session builds on them.
 * Not thread-safe.
 */
public final class NetworkStateReceiver {
  static final Comparator<StoreObject> TASKS_LAST = Comparator.comparing(Task.class::isInstance);

  private final FollowedState state;
  private final Map<Id, StoreObject> objects = new LinkedHashMap<>();

  /** Of the objects that {@linkplain ObjectBatch#canBeBase can be bases}. */
  private final Map<Id, Payload> encodings = new HashMap<>();

  private long revisionOfParts = -1;

  /** The revision that the objects are complete for; negative if for none. */
  private long complete = -1;

  public NetworkStateReceiver(FollowedState state) {
    this.state = state;
  }

  /** Ignores messages that are about something else. */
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

  /** The node's own manager has ended: what was sent meanwhile counts, unless that is older. */
  public void takeOver() {
    if (complete >= state.view().revision()) {
      restart();
    }
  }

  private void restart() {
    state.restart(complete, objects.values().stream().sorted(TASKS_LAST).toList());
  }
}
