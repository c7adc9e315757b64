package io.swarm4j.node;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.Bootstrap;
import io.swarm4j.node.internal.ManagerPart;
import io.swarm4j.node.internal.MemberNode;
import io.swarm4j.node.internal.NodeLifecycle;
import io.swarm4j.node.internal.NodeLifecycle.Operation;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.NodeLifecycle.Status;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.config.Relocation;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.ManagerLoss;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.TlsTrial;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.internal.Failures;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations that put a node into a swarm or take it out again. {@link SwarmNode} calls them
 * for the application, and {@link ClusterMember} calls them for the formation of a cluster.
 *
 * <p>Each operation is one transition of the {@link NodeLifecycle}, and blocks the calling thread.
 * A node enters a swarm in one of three ways, which are {@link #create}, {@link #join} and {@link
 * #resume}. All of them then take the same steps:
 *
 * <ol>
 *   <li>A node that is new in the swarm saves its addresses and credentials.
 *   <li>The node assembles its components, and passes them to the caller's {@link Preparation}.
 *   <li>A manager opens its log. A new manager also waits until it votes.
 *   <li>The components start. A node without a list of members also starts its agent, and is usable
 *       from then on. A cluster member stays {@code FORMING} until {@link #confirm} is called.
 * </ol>
 *
 * <p>If a step fails, the earlier steps are undone.
 */
final class NodeOperations {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmNode.class);

  private final NodeSettings configuredSettings;
  private final NodeDirectory directory;
  private final List<String> seeds;
  private final NodeLifecycle<MemberNode> lifecycle;

  /** Adapts the components of a node to its caller, before they start or answer any request. */
  @FunctionalInterface
  interface Preparation {
    /** Leaves the components as they are, so that the node is usable as soon as it has started. */
    Preparation NONE = _ -> {};

    void prepare(MemberNode fresh);
  }

  /**
   * Creates the operations of a node that has no running components yet.
   *
   * @param seeds further addresses at which the node looks for managers
   */
  NodeOperations(NodeSettings settings, NodeDirectory directory, List<String> seeds) {
    this.configuredSettings = settings;
    this.directory = directory;
    this.seeds = seeds;
    this.lifecycle =
        new NodeLifecycle<>(
            settings.time().newLoop("swarm-" + settings.hostname() + "-lifecycle"),
            member -> restingState(directory, member));
  }

  private static State restingState(NodeDirectory directory, @Nullable MemberNode member) {
    if (member != null && member.awaitsFormation()) {
      return State.FORMING;
    }
    if (member != null) {
      return member.manager() == null ? State.WORKER : State.MANAGER;
    }
    try {
      if (directory.isLocked()) {
        return State.LOCKED;
      }
      return directory.savedMembership() == null ? State.NO_SWARM : State.SUSPENDED;
    } catch (RuntimeException unreadable) {
      // The operation that reads the directory next reports the damage.
      return State.SUSPENDED;
    }
  }

  Status<MemberNode> status() {
    return lifecycle.status();
  }

  /** Creates a new swarm with this node as its first manager. */
  MemberNode create(
      AddressSelection named, ClusterSpec cluster, Availability availability, Preparation caller) {
    return lifecycle.call(
        Operation.CREATE,
        transition -> {
          AddressSelection places = named.settleNew(List.of(), configuredSettings.time());
          NodeSettings chosen = configuredSettings.with(places.inUse(), cluster);
          DataPlanes.requireAddress(chosen);
          TlsWarmUp.end();
          Bootstrap bootstrap = Bootstrap.prepare(chosen);
          OwnCredentials own = new OwnCredentials(directory, bootstrap.credentials());
          Memory nobody = new Memory(chosen.hostname(), "", List.of());
          return Closeables.startOrUndo(
              () -> {
                saveIdentity(places, own);
                return start(
                    transition,
                    new MemberNode(chosen, directory, own, nobody, lifecycle),
                    caller,
                    fresh -> {
                      ManagerPart part = fresh.manage(ManagerGroup.found(chosen, own, directory));
                      directory.save(bootstrap.writeFirstState(part, fresh.host(), availability));
                    });
              },
              directory::clear);
        });
  }

  /** Asks the managers for admission with a join token, and joins their swarm. */
  MemberNode join(
      AddressSelection named,
      String token,
      List<String> managers,
      @Nullable NodeRole role,
      Availability availability) {
    return lifecycle.call(
        Operation.JOIN,
        transition -> {
          JoinToken parsed = JoinToken.parse(token);
          TlsTrial.require(Bootstrap.trial(configuredSettings).credentials());
          List<HostPort> addresses = managers.stream().map(HostPort::parse).toList();
          AddressSelection places = named.settleNew(managers, configuredSettings.time());
          NodeSettings chosen = settingsAt(places);
          DataPlanes.requireAddress(chosen);
          DataPlanes.requireReachable(chosen, addresses);
          TlsWarmUp.end();
          Joining.Result admitted =
              Joining.join(
                  chosen, parsed, addresses, role, availability, transition::cancelOnClose);
          return startAdmitted(transition, places, admitted, Preparation.NONE);
        });
  }

  /** Joins the swarm whose leader has already admitted this node as a cluster member. */
  MemberNode join(AddressSelection named, Joining.Result admitted, Preparation caller) {
    return lifecycle.call(
        Operation.JOIN,
        transition ->
            startAdmitted(transition, named.settle(admitted.managers()), admitted, caller));
  }

  private NodeSettings settingsAt(AddressSelection places) {
    return configuredSettings.with(places.inUse(), configuredSettings.cluster());
  }

  /** Starts a node that the managers have admitted, or asks them to undo the admission. */
  private MemberNode startAdmitted(
      NodeLifecycle<MemberNode>.Transition transition,
      AddressSelection places,
      Joining.Result admitted,
      Preparation caller) {
    NodeSettings chosen = settingsAt(places);
    Memory memory = new Memory(chosen.hostname(), admitted.address(), admitted.managers());
    OwnCredentials own = new OwnCredentials(directory, admitted.credentials());
    return Closeables.startOrUndo(
        () -> {
          saveIdentity(places, own);
          DataPlanes.requireSame(chosen, admitted.address());
          DataPlanes.requireFamily(chosen, admitted.ipVersions());
          directory.save(memory);
          return start(
              transition,
              new MemberNode(chosen, directory, own, memory, lifecycle),
              caller,
              fresh -> {
                if (admitted.group() != null) {
                  transition.cancelOnClose(fresh.calls());
                  fresh.awaitGroupMembership(
                      fresh.manage(ManagerGroup.enter(chosen, own, directory, admitted.group())));
                }
              });
        },
        () -> undoAdmission(chosen, admitted));
  }

  /** Undoes a failed join, unless the Raft group may already depend on this node's vote. */
  private void undoAdmission(NodeSettings chosen, Joining.Result admitted) {
    if (Joining.withdraw(chosen, admitted) || !directory.hasLogEntries()) {
      directory.clear();
    } else {
      LOG.warn(
          "this node keeps its log, because the swarm may already count it as a voter; it"
              + " completes the join when it is started again, unless it is a member of a new"
              + " cluster that starts over");
    }
  }

  private void saveIdentity(AddressSelection places, OwnCredentials own) {
    directory.save(places);
    directory.save(own.credentials());
  }

  /**
   * Starts this node again in the swarm that is recorded in its data directory, and returns whether
   * it did. It does not if no swarm is recorded there, or if the node still needs its unlock key.
   */
  boolean resume(Preparation caller) {
    if (directory.savedMembership() == null) {
      return false;
    }
    if (directory.isLocked()) {
      LOG.warn("this manager is locked: unlock it with the swarm's unlock key");
      return false;
    }
    lifecycle.run(Operation.RESUME, transition -> startFromDisk(transition, caller));
    return true;
  }

  /** Unlocks the data directory, and resumes the node. */
  void unlock(String key, Preparation caller) {
    lifecycle.run(
        Operation.UNLOCK,
        transition -> {
          directory.unlock(UnlockKey.parse(key));
          Closeables.startOrUndo(() -> startFromDisk(transition, caller), directory::relock);
        });
  }

  private MemberNode startFromDisk(
      NodeLifecycle<MemberNode>.Transition transition, Preparation caller) {
    NodeSettings settings =
        configuredSettings.with(
            Relocation.atStart(directory, configuredSettings.addresses(), seeds),
            configuredSettings.cluster());
    Memory memory = Objects.requireNonNull(directory.savedMembership());
    DataPlanes.requireNoOther(settings, memory.address());
    OwnCredentials own = new OwnCredentials(directory, directory.credentials());
    TlsWarmUp.end();
    MemberNode resumed =
        start(
            transition,
            new MemberNode(settings, directory, own, memory, lifecycle),
            caller,
            fresh -> {
              if (fresh.identity().role() != NodeRole.MANAGER) {
                return;
              }
              ManagerGroup group = ManagerGroup.rejoin(settings, own, directory, memory);
              if (group != null) {
                fresh.manage(group);
              } else {
                // The node has a manager's certificate but no Raft log, so it stopped in the middle
                // of its promotion. Renewing the certificate fetches the Raft credentials and
                // repeats the promotion.
                fresh.renewSoon();
              }
            });
    NodeIdentity identity = resumed.identity();
    LOG.info("this node resumes as node {} of swarm {}", identity.node(), identity.cluster());
    return resumed;
  }

  /** Starts assembled components and attaches them to the node, or closes them on a failure. */
  private MemberNode start(
      NodeLifecycle<MemberNode>.Transition transition,
      MemberNode fresh,
      Preparation caller,
      Consumer<MemberNode> startManager) {
    return Closeables.startOrUndo(
        () -> {
          fresh.alsoTry(seeds);
          caller.prepare(fresh);
          startManager.accept(fresh);
          fresh.start();
          transition.attach(fresh);
          return fresh;
        },
        fresh::close);
  }

  /**
   * Makes a cluster member usable, after its cluster has formed.
   *
   * @param listener receives the backend of the {@code Swarm} API, as {@link MemberNode#formed}
   *     describes
   */
  void confirm(Consumer<@Nullable Host> listener) {
    lifecycle.run(
        Operation.CONFIRM,
        transition -> Objects.requireNonNull(transition.member()).formed(listener));
  }

  /** Stops the node's tasks, notifies the managers, and deletes the membership from the disk. */
  void leave(boolean force) {
    if (force
        && Set.of(State.CLOSED, State.DETACHED).contains(status().state())
        && deleteMembershipOfClosedNode()) {
      return;
    }
    lifecycle.run(
        force ? Operation.FORCE_LEAVE : Operation.LEAVE,
        transition -> {
          // A node that is locked or could not resume has no components, so it cannot notify a
          // manager.
          MemberNode leaving = transition.member();
          if (leaving != null) {
            signOff(leaving, force);
          }
          forgetMembership(transition);
        });
  }

  /** Takes the node out of its swarm without notifying a manager, and clears its data directory. */
  void discard() {
    lifecycle.run(Operation.DISCARD, this::forgetMembership);
  }

  /** Stops the node's components, if it has any, and removes its membership from the disk. */
  private void forgetMembership(NodeLifecycle<MemberNode>.Transition transition) {
    MemberNode leaving = transition.member();
    Joining.await(transition.detach());
    Closeables.quietly(leaving);
    directory.retire();
  }

  /**
   * Deletes the membership from the data directory, and returns whether there was one. The
   * directory is locked again for this purpose, because another node may be using it by now.
   */
  private boolean deleteMembershipOfClosedNode() {
    try (NodeDirectory reopened = NodeDirectory.open(configuredSettings.directory())) {
      boolean found = restingState(reopened, null) != State.NO_SWARM;
      if (found) {
        reopened.retire();
      }
      return found;
    }
  }

  /** Stops the tasks of a node that leaves its swarm, and notifies the managers. */
  private static void signOff(MemberNode leaving, boolean force) {
    ManagerPart part = leaving.manager();
    if (part != null && !force && !leaving.isRemoved()) {
      throw new UnavailableException(
          "You are attempting to leave the swarm on a node that is participating as a manager. "
              + ManagerLoss.of(part.view())
              + " Use `--force` to ignore this message.");
    }
    leaving.endTasks(Host.CLOSE_LIMIT);
    if (!isLastManager(leaving) && !leaving.isRemoved()) {
      try {
        leaving.notifyLeave().toCompletableFuture().join();
      } catch (CompletionException unheard) {
        LOG.warn(
            "no manager could be notified that this node leaves the swarm; remove the node on a"
                + " manager: {}",
            Failures.cause(unheard).getMessage());
      }
    }
  }

  private static boolean isLastManager(MemberNode leaving) {
    ManagerPart part = leaving.manager();
    return part != null && ManagerLoss.of(part.view()).isTotal();
  }

  /** Closes the node, as {@link NodeLifecycle#close} describes. */
  void close(State last, Consumer<@Nullable MemberNode> release) {
    lifecycle.close(last, release);
  }
}
