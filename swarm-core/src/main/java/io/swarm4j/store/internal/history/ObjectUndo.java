package io.swarm4j.store.internal.history;

import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;

/** Holds the data needed to undo the change of a service, node or volume. */
sealed interface ObjectUndo extends Undo
    permits ObjectUndo.Created, ObjectUndo.Deleted, ServiceUndo, NodeUndo {

  static ObjectUndo of(Change change) {
    StoreObject before = change.before();
    StoreObject after = change.after();
    if (before == null) {
      return new Created(change.id());
    } else if (before instanceof Service service) {
      return after == null
          ? new Deleted(HiddenValues.hide(service))
          : ServiceUndo.of(service, (Service) after);
    } else if (before instanceof Node node) {
      return after == null ? new Deleted(HiddenValues.hide(node)) : NodeUndo.of(node, (Node) after);
    }
    return new Deleted(before);
  }

  /** Undoes the creation of an object by removing the object. */
  record Created(Id id) implements ObjectUndo {
    @Override
    public void takeBack(GoingBack objects) {
      objects.put(id, null);
    }
  }

  /**
   * Undoes a change by restoring the complete object as it was before. This is used for the
   * deletion of an object, and also for the update of a volume.
   */
  record Deleted(StoreObject object) implements ObjectUndo {
    @Override
    public void takeBack(GoingBack objects) {
      objects.put(
          object.id(), object instanceof Service service ? HiddenValues.reveal(service) : object);
    }
  }
}
