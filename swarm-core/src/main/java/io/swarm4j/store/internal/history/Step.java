package io.swarm4j.store.internal.history;

import io.swarm4j.model.Id;
import io.swarm4j.store.internal.Authored;
import java.time.Instant;
import java.util.List;

/**
 * One commit in the change history, with the operations that undo it.
 *
 * @param revision the revision that the commit produced
 * @param at the time of the commit
 * @param authors the requesters of the changes; empty if the orchestrator made them automatically
 * @param undos the operations that restore the changed objects, in no particular order
 */
public record Step(long revision, Instant at, List<Authored> authors, List<Undo> undos) {

  /**
   * Returns the name of the user or client who changed the given object in this commit. Returns an
   * empty string if no name was recorded for the change.
   */
  public String authorOf(Id id) {
    for (Authored authored : authors) {
      if (authored.objects().contains(id)) {
        return authored.actor();
      }
    }
    return "";
  }
}
