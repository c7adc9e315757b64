package io.swarm4j.sim;

import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.function.Consumer;

/**
 * Checks that the state and the desired state of a task never move backward, and that a terminal
 * state never changes. The task's node, slot and spec version must also stay the same.
 */
final class StatesOnlyMoveForward implements Invariant {

  @Override
  public String name() {
    return "state only moves forward";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.before() instanceof Task before && change.after() instanceof Task after) {
        boolean forward =
            !after.state().isBefore(before.state())
                && !after.desiredState().isBefore(before.desiredState());
        boolean stays =
            (before.nodeId() == null || before.nodeId().equals(after.nodeId()))
                && before.slot().equals(after.slot())
                && before.specVersion() == after.specVersion();
        boolean over = before.state().isTerminal() && before.state() != after.state();
        if (!forward || !stays || over) {
          breach.accept("task " + before.id() + " went from " + before + " to " + after);
        }
      }
    }
  }

  /** Does nothing, because this invariant compares consecutive states. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
