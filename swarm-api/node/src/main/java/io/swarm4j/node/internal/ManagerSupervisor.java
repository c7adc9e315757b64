package io.swarm4j.node.internal;

import io.swarm4j.internal.Waiting;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.rpc.DuplicateNodeException;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Promotes and demotes a node, and announces its manager to the leader until that has heard it. */
final class ManagerSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);
  static final Duration ANNOUNCE_LIMIT = Duration.ofSeconds(60);
  static final Duration ANNOUNCE_RETRY = Duration.ofSeconds(1);

  /** How long a manager that joins waits for the first word of the leader in its log. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(20);

  /** How long it may take to catch up once it is spoken to. */
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(10);

  private final MemberNode node;
  private final NodeDirectory directory;
  private final LeaderCalls calls;
  private final Loop roles;
  private final Loop agentLoop;

  /** Changes the role on {@code roles}, which may block. */
  ManagerSupervisor(
      MemberNode node, NodeDirectory directory, LeaderCalls calls, Loop roles, Loop agentLoop) {
    this.node = node;
    this.directory = directory;
    this.calls = calls;
    this.roles = roles;
    this.agentLoop = agentLoop;
  }

  /** See {@link MemberNode#takePart}. */
  void takePart(ManagerPart part) {
    Duration limit = SILENCE_LIMIT;
    while (true) {
      try {
        Joining.await(announce(part, limit));
        return;
      } catch (UnavailableException late) {
        if (calls.isClosed()) {
          throw late;
        }
        if (limit.equals(CATCH_UP_LIMIT) || !part.isSpokenTo()) {
          throw new UnavailableException(
              "this node cannot be a manager at "
                  + part.whereabouts().raft()
                  + ", where other managers look for it: "
                  + late.getMessage(),
              late);
        }
        limit = CATCH_UP_LIMIT;
      }
    }
  }

  /** Asks the leader to let this manager take part, wherever it is now. */
  private CompletionStage<Done> announce(ManagerPart part, Duration limit) {
    return calls.call(NodeProtocol.MANAGE, part.whereabouts(), limit);
  }

  void announceUntilHeard(ManagerPart part) {
    if (part.manager().isLeading()) {
      if (!part.isRecorded()
          && node.manager() == part) { // it may not lead for long enough to write it
        agentLoop.schedule(ANNOUNCE_RETRY, () -> announceUntilHeard(part));
      }
      return;
    }
    announce(part, ANNOUNCE_LIMIT)
        .whenComplete(
            (done, failure) -> {
              if (failure == null || node.manager() != part) {
                return;
              }
              if (Waiting.cause(failure) instanceof DuplicateNodeException duplicate) {
                LOG.error("this manager takes no part: {}", duplicate.getMessage());
                roles.execute(node::stopManaging);
              } else {
                LOG.warn(
                    "this manager does not take part yet: {}", Waiting.cause(failure).getMessage());
                agentLoop.schedule(ANNOUNCE_RETRY, () -> announceUntilHeard(part));
              }
            });
  }

  void promote(Group group) {
    if (node.manager() != null || node.isClosed() || node.identity().role() != NodeRole.MANAGER) {
      return;
    }
    try {
      directory.clearLog(); // of an earlier time as a manager, under which it was removed
      announceUntilHeard(node.enter(group));
      LOG.info("this node is a manager now");
    } catch (RuntimeException failed) {
      if (node.isClosed()) {
        return;
      }
      LOG.warn("this node cannot be a manager yet, next try in {}", ANNOUNCE_RETRY, failed);
      roles.schedule(ANNOUNCE_RETRY, () -> promote(group));
    }
  }

  void demote() {
    node.becomeWorker();
    directory.clearLog();
    directory.update(memory -> memory.withRaft("", Map.of()));
    LOG.info("this node is a worker now");
  }
}
