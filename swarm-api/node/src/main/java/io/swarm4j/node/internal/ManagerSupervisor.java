package io.swarm4j.node.internal;

import io.swarm4j.internal.Waiting;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.NodeDirectory;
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

/**
 * Starts and stops the manager of a node when the node is promoted or demoted. It also announces
 * the manager's addresses to the leader until the leader has accepted them.
 */
final class ManagerSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);
  static final Duration ANNOUNCE_LIMIT = Duration.ofSeconds(60);
  static final Duration ANNOUNCE_RETRY = Duration.ofSeconds(1);

  /** How long a joining manager waits for the leader's first Raft message. */
  private static final Duration FIRST_CONTACT_TIMEOUT = Duration.ofSeconds(20);

  /**
   * How long a joining manager may take to catch up with the log after the leader has contacted it.
   */
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(10);

  private final MemberNode node;
  private final NodeDirectory directory;
  private final LeaderCalls calls;
  private final Loop roles;
  private final Loop agentLoop;

  /**
   * Creates a supervisor that performs role changes on the loop {@code roles}, where blocking is
   * allowed.
   */
  ManagerSupervisor(
      MemberNode node, NodeDirectory directory, LeaderCalls calls, Loop roles, Loop agentLoop) {
    this.node = node;
    this.directory = directory;
    this.calls = calls;
    this.roles = roles;
    this.agentLoop = agentLoop;
  }

  /**
   * Blocks until the leader has added the manager to the Raft group. The timeout is extended once
   * the leader has contacted the manager, because copying the log can take long.
   */
  void awaitGroupMembership(ManagerPart part) {
    Duration limit = FIRST_CONTACT_TIMEOUT;
    while (true) {
      try {
        Joining.await(announce(part, limit));
        return;
      } catch (UnavailableException late) {
        if (calls.isClosed()) {
          throw late;
        }
        if (limit.equals(CATCH_UP_LIMIT) || !part.hasKnownLeader()) {
          throw new UnavailableException(
              "this node cannot be a manager at "
                  + part.ownAddresses().raft()
                  + ", the address at which the other managers must reach it: "
                  + late.getMessage(),
              late);
        }
        limit = CATCH_UP_LIMIT;
      }
    }
  }

  /**
   * Asks the leader to add this manager to the Raft group and to record the manager's current
   * addresses.
   */
  private CompletionStage<Done> announce(ManagerPart part, Duration limit) {
    return calls.call(NodeProtocol.MANAGE, part.ownAddresses(), limit);
  }

  void announceUntilAccepted(ManagerPart part) {
    if (part.manager().isLeading()) {
      if (!part.isRecorded()
          // Checks again later whether the state contains this manager's address. A leader records
          // its own address, but if it loses leadership first, it must announce the address to the
          // new leader.
          && node.manager() == part) {
        agentLoop.schedule(ANNOUNCE_RETRY, () -> announceUntilAccepted(part));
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
                LOG.error("this node stops acting as a manager: {}", duplicate.getMessage());
                roles.execute(node::stopManaging);
              } else {
                LOG.warn(
                    "this manager has not joined the group of managers yet, and will retry: {}",
                    Waiting.cause(failure).getMessage());
                agentLoop.schedule(ANNOUNCE_RETRY, () -> announceUntilAccepted(part));
              }
            });
  }

  void promote(Group group) {
    if (node.manager() != null || node.isClosed() || node.identity().role() != NodeRole.MANAGER) {
      return;
    }
    try {
      // Deletes any Raft log that remains from an earlier period as a manager. That log is
      // obsolete, because the node was removed from the Raft group at the end of that period.
      directory.clearLog();
      announceUntilAccepted(node.enter(group));
      LOG.info("this node is a manager now");
    } catch (RuntimeException failed) {
      if (node.isClosed()) {
        return;
      }
      LOG.warn("this node cannot become a manager yet; retrying in {}", ANNOUNCE_RETRY, failed);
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
