package io.swarm4j.node.internal;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.NodeLifecycle.Operation;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.rpc.DuplicateNodeException;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the manager of a node, and starts and stops it when the node is promoted or demoted. It also
 * announces the manager's addresses to the leader until the leader has accepted them.
 *
 * <p>The manager is started and stopped only within a transition of the {@link NodeLifecycle}. Any
 * thread may look the manager up. The monitor of this object guards the two subscriptions that must
 * move with the manager, which are the host listener and the feed of the data plane.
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

  /** How long a role change waits before it checks again whether the node is free to change. */
  private static final Duration BUSY_RETRY = Duration.ofMillis(50);

  /** A manager that has been started, with the backend of its {@code Swarm} API. */
  record RunningManager(ManagerPart part, Host host) {}

  /**
   * The loops of the node.
   *
   * @param roles performs role changes, and may block
   * @param agent runs the timers of announcements
   * @param watch applies the manager's state to the data plane
   */
  record Loops(Loop roles, Loop agent, Loop watch) {}

  /** The steps of a role change that need the node's other components. */
  interface Assembly {
    /** Prepares the node to join an existing Raft group. */
    ManagerGroup enter(Group invitation);

    /** Builds and starts a manager. Blocks while the log is read. */
    RunningManager start(ManagerGroup group);

    /** Switches the data plane to the network state that the leader sends to workers. */
    void followLeader();
  }

  private final NodeLifecycle<?> lifecycle;
  private final NodeDirectory directory;
  private final OwnCredentials own;
  private final LeaderCalls calls;
  private final CompletableFuture<UnavailableException> abandonedJoin = new CompletableFuture<>();
  private final FollowedState state;
  private final Loops loops;
  private final Assembly assembly;
  private volatile @Nullable RunningManager running;
  private Consumer<@Nullable Host> hostListener = _ -> {};
  private @Nullable AutoCloseable following;

  /**
   * Creates a supervisor that has no manager yet.
   *
   * @param state the copy of the swarm's state from which the node's data plane is configured
   */
  ManagerSupervisor(
      NodeLifecycle<?> lifecycle,
      NodeDirectory directory,
      OwnCredentials own,
      LeaderCalls calls,
      FollowedState state,
      Loops loops,
      Assembly assembly) {
    this.lifecycle = lifecycle;
    this.directory = directory;
    this.own = own;
    this.calls = calls;
    this.state = state;
    this.loops = loops;
    this.assembly = assembly;
  }

  /** Returns the node's manager, or null if the node is a worker. */
  @Nullable ManagerPart manager() {
    RunningManager current = running;
    return current == null ? null : current.part();
  }

  /** Returns the backend of the manager's {@code Swarm} API, or null if the node is a worker. */
  @Nullable Host host() {
    RunningManager current = running;
    return current == null ? null : current.host();
  }

  /** Passes the result of {@link #host} to the listener, now and after each change. */
  synchronized void onHostChange(Consumer<@Nullable Host> listener) {
    hostListener = listener;
    listener.accept(host());
  }

  /** Starts the manager. The caller must hold a transition of the lifecycle. */
  ManagerPart start(ManagerGroup group) {
    RunningManager started = assembly.start(group);
    synchronized (this) {
      running = started;
      hostListener.accept(started.host());
    }
    followOnceCaughtUp(started.part());
    return started.part();
  }

  /** Stops the manager, if there is one. The caller must hold a transition of the lifecycle. */
  void stop() {
    RunningManager stopped;
    synchronized (this) {
      stopped = running;
      running = null;
      hostListener.accept(null);
      Closeables.quietly(following);
      following = null;
    }
    if (stopped != null) {
      Closeables.runAll(
          () -> Closeables.quietly(stopped.host()), () -> Closeables.quietly(stopped.part()));
    }
  }

  /**
   * Starts configuring the node's data plane from the local manager's copy of the state, once that
   * copy has caught up with the leader. Until then, the manager replays old states from its log.
   * Applying those states would remove networks that running containers use.
   */
  private void followOnceCaughtUp(ManagerPart part) {
    part.caughtUp()
        .whenComplete((_, failure) -> {
          if (failure == null) {
            loops.roles().execute(() -> follow(part));
          } else if (manager() == part) {
            loops.roles().schedule(ANNOUNCE_RETRY, () -> followOnceCaughtUp(part));
          }
        });
  }

  private synchronized void follow(ManagerPart part) {
    if (manager() == part) {
      following = state.follow(part.manager().store(), loops.watch());
    }
  }

  /**
   * Stops configuring the data plane from the manager's copy of the state, until that copy has
   * caught up with a leader again.
   */
  synchronized void suspendFollowing() {
    ManagerPart part = manager();
    if (part != null && following != null) {
      Closeables.quietly(following);
      following = null;
      followOnceCaughtUp(part);
    }
  }

  /**
   * Blocks until the leader has added the manager to the Raft group. The timeout is extended once
   * the leader has contacted the manager, because copying the log can take long.
   */
  void awaitGroupMembership(ManagerPart part) {
    Duration limit = FIRST_CONTACT_TIMEOUT;
    while (true) {
      try {
        CompletableFuture<Done> added = announce(part, limit).toCompletableFuture();
        Callbacks.thenAccept(abandonedJoin, added::completeExceptionally);
        Joining.await(added);
        return;
      } catch (UnavailableException late) {
        if (calls.isClosed() || abandonedJoin.isDone()) {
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

  /** Makes {@link #awaitGroupMembership} fail. This has no effect if the manager has been added. */
  void abandonJoin(String reason) {
    abandonedJoin.complete(new UnavailableException(reason));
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
          && manager() == part) {
        loops.agent().schedule(ANNOUNCE_RETRY, () -> announceUntilAccepted(part));
      }
      return;
    }
    announce(part, ANNOUNCE_LIMIT)
        .whenComplete((_, failure) -> {
          if (failure == null || manager() != part) {
            return;
          }
          if (Failures.cause(failure) instanceof DuplicateNodeException duplicate) {
            LOG.error("this node stops acting as a manager: {}", duplicate.getMessage());
            loops
                .roles()
                .execute(() -> changeRole(Operation.DEMOTE, () -> manager() == part, this::stop));
          } else {
            LOG.warn(
                "this manager has not joined the group of managers yet, and will retry: {}",
                Failures.cause(failure).getMessage());
            loops.agent().schedule(ANNOUNCE_RETRY, () -> announceUntilAccepted(part));
          }
        });
  }

  /** Starts a manager in the given Raft group, if the node's certificate is that of a manager. */
  void promote(Group group) {
    changeRole(
        Operation.PROMOTE,
        () -> running == null && certifiedRole() == NodeRole.MANAGER,
        () -> becomeManager(group));
  }

  /** Stops the manager and deletes its log, if the node's certificate is that of a worker. */
  void demote() {
    changeRole(
        Operation.DEMOTE,
        () -> running != null && certifiedRole() == NodeRole.WORKER,
        this::becomeWorker);
  }

  private NodeRole certifiedRole() {
    return own.credentials().identity().role();
  }

  /**
   * Runs a role change on the role loop, as soon as no other operation is changing the node. The
   * change is dropped if it is no longer needed by then, or if the node's loops have been closed.
   */
  private void changeRole(Operation operation, BooleanSupplier needed, Runnable change) {
    if (needed.getAsBoolean() && !lifecycle.tryRun(operation, change)) {
      loops.roles().schedule(BUSY_RETRY, () -> changeRole(operation, needed, change));
    }
  }

  private void becomeManager(Group group) {
    try {
      // Deletes any Raft log that remains from an earlier period as a manager. That log is
      // obsolete, because the node was removed from the Raft group at the end of that period.
      directory.clearLog();
      announceUntilAccepted(start(assembly.enter(group)));
      LOG.info("this node is a manager now");
    } catch (RuntimeException failed) {
      LOG.warn("this node cannot become a manager yet; retrying in {}", ANNOUNCE_RETRY, failed);
      loops.roles().schedule(ANNOUNCE_RETRY, () -> promote(group));
    }
  }

  private void becomeWorker() {
    Host ending = host();
    if (ending != null && ending.watches().recordWatches().get() > 0) {
      LOG.warn(
          "This node's watches of records end, because the node is being demoted. After a"
              + " promotion, call SwarmNode.swarm() again and start new watches.");
    }
    stop();
    assembly.followLeader();
    deleteLog();
    LOG.info("this node is a worker now");
  }

  private void deleteLog() {
    directory.clearLog();
    directory.update(memory -> memory.withRaft("", Map.of()));
  }

  /**
   * Stops the manager of a node that is closing. If the node was demoted while it stopped its
   * tasks, this method also deletes the log, which the demotion could not do any more.
   */
  void close() {
    ManagerPart part = manager();
    boolean demoted = part != null && certifiedRole() == NodeRole.WORKER;
    Closeables.runAll(
        () -> {
          if (part != null && lifecycle.status().state().isClosingOrClosed()) {
            part.rejectReads(State.CLOSED.description());
          }
        },
        this::stop,
        () -> Closeables.quietly(demoted ? this::deleteLog : null));
  }
}
