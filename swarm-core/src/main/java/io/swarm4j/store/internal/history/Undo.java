package io.swarm4j.store.internal.history;

import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import org.jspecify.annotations.Nullable;

/** An operation that undoes changes of tasks, services, nodes or volumes. */
@FunctionalInterface
public interface Undo {

  /**
   * Undoes this change by writing the previous values of the changed objects into {@code objects}.
   */
  void takeBack(GoingBack objects);

  /** The mutable set of objects to which undo operations are applied. */
  interface GoingBack {

    /**
     * Returns the object with the given id in its state before the undo, or null if the object does
     * not exist in that state.
     */
    @Nullable StoreObject get(Id id);

    /**
     * Restores an object to the value that it had before the change that is being undone. A null
     * value means that the object did not exist then.
     */
    void put(Id id, @Nullable StoreObject before);
  }

  /**
   * Returns whether a change belongs in the history that users can inspect. Only significant
   * changes of tasks, services, nodes and volumes do.
   */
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
