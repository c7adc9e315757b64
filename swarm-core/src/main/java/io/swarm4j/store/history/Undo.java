package io.swarm4j.store.history;

import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import org.jspecify.annotations.Nullable;

/** How changes of tasks, services, nodes and volumes are taken back. */
@FunctionalInterface
public interface Undo {

  /** Puts objects back to what they were. */
  void takeBack(GoingBack objects);

  /** The objects of a state that goes back. */
  interface GoingBack {

    /** As the changes had left it; null if it was deleted. */
    @Nullable StoreObject get(Id id);

    /** As it was before them; null if it was not there. */
    void put(Id id, @Nullable StoreObject before);
  }

  /** Whether a change is of note to a user who asks what has happened. */
  static boolean isOfNote(Change change) {
    StoreObject before = change.before();
    StoreObject after = change.after();
    if (before == null || after == null) {
      StoreObject object = change.latest();
      return object instanceof Task
          || object instanceof Service
          || object instanceof Node
          || object instanceof Volume;
    } else if (after instanceof Volume) {
      return true;
    } else if (after instanceof Task task) {
      return TaskWas.isOfNote((Task) before, task);
    } else if (after instanceof Service service) {
      return ServiceUndo.isOfNote((Service) before, service);
    }
    return after instanceof Node node && NodeUndo.isOfNote((Node) before, node);
  }
}
