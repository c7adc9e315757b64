package io.swarm4j.raft;

import io.swarm4j.raft.internal.RaftRecovery;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * A preview of creating a new Raft group from one surviving manager. Nothing changes until the plan
 * is passed to {@link RaftRecovery#forceNewGroup}.
 *
 * @param directory the directory of the surviving manager
 * @param survivor the id of the surviving manager
 * @param group the id of the survivor's current group, which it would leave
 * @param givenUp the other managers of that group. Each can rejoin only as a new member with an
 *     empty directory. They must not keep running in contact with each other, because a majority of
 *     them would continue as the old group
 * @param state the survivor's state. Changes that were committed while the survivor was
 *     disconnected or down are lost
 * @param lastIndex the index of the survivor's last log entry
 * @param lastTerm the term of the survivor's last log entry
 */
public record RecoveryPlan(
    Path directory,
    String survivor,
    UUID group,
    List<String> givenUp,
    View state,
    long lastIndex,
    long lastTerm) {

  /** Returns a summary of this plan for an operator to review before the recovery. */
  public String describe() {
    return String.format(
        Locale.ROOT,
        "manager %s would continue alone with revision %d (entry %d of term %d): %d nodes, %d"
            + " services, %d tasks, %d secrets, %d configs, %d networks.%nManagers given up: %s.%n"
            + "Lost: every change after revision %d that only they have confirmed.",
        survivor,
        state.revision(),
        lastIndex,
        lastTerm,
        state.nodes().size(),
        state.services().size(),
        state.taskCount(),
        state.secrets().size(),
        state.configs().size(),
        state.networks().size(),
        givenUp.isEmpty() ? "none" : String.join(", ", givenUp),
        state.revision());
  }
}
