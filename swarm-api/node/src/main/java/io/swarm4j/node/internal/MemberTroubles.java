package io.swarm4j.node.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import io.swarm4j.model.internal.Trouble.Effect;
import io.swarm4j.orchestrator.internal.Migrations;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogStoppedException;
import io.swarm4j.store.internal.WorkerDeclarations;
import io.swarm4j.time.internal.VitalLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects the troubles of a running node from its parts, and derives its readiness, its need for a
 * restart and its notice to the leader from them. This class has no state of its own. Its methods
 * do not block, and may be called on any thread.
 */
public final class MemberTroubles {
  private static final String UNKNOWN_TO_RIVAL =
      "this manager has no leader, and stops its tasks because a second swarm with the same id does not know it. Keep its data directory, which may hold the newest writes. The manager continues when a majority of its own swarm returns";

  private final MemberNode node;
  private final VitalLoops vitalLoops;

  MemberTroubles(MemberNode node, VitalLoops vitalLoops) {
    this.node = node;
    this.vitalLoops = vitalLoops;
  }

  /** Returns the message of each trouble. */
  public List<String> messages() {
    return all().stream().map(Trouble::message).toList();
  }

  /**
   * Checks whether the node takes part in its swarm, which a stall of unknown cause leaves true.
   */
  public boolean takesPart() {
    return all().stream().noneMatch(trouble -> trouble.has(Effect.ABSENT));
  }

  /**
   * Checks whether the node takes part in its swarm, its data plane has taken over, and its manager
   * has a migrated state and has shown that it can call.
   */
  public boolean allowsReadiness() {
    ManagerPart part = node.manager();
    if (part != null && !part.isOnlyManager() && !part.progress().hasCalled()) {
      part.progress().hurry();
      return false;
    }
    return takesPart()
        && node.hasTakenOver()
        && (part == null || !Migrations.arePending(part.view()));
  }

  /** Checks whether the manager's log has stopped until the next start. */
  public boolean hasLostLog() {
    ManagerPart part = node.manager();
    return part != null
        && part.manager()
            .store()
            .failure()
            .filter(why -> !LogStoppedException.resumes(why))
            .isPresent();
  }

  /** Checks whether the manager's state is known to lack entries of its log. */
  public boolean isBehindItsLog() {
    ManagerPart part = node.manager();
    return part != null && part.group().health().progress().isBehind();
  }

  /** Returns the reason why the node needs a restart. */
  public Optional<String> failure() {
    ManagerPart part = node.manager();
    Optional<Trouble> lost = lostTask();
    if (lost.isEmpty() && part != null) {
      lost = stoppedLog(part).filter(log -> log.has(Effect.RESTART)).or(part.health()::cause);
    }
    boolean holdsLastCopy =
        part != null && stoppedLog(part).filter(log -> log.cause() == Cause.LAST_COPY).isPresent();
    return lost.filter(each -> each.has(Effect.RESTART) && !holdsLastCopy).map(Trouble::message);
  }

  /** Returns a message for each other voter that reports that it is broken. */
  public List<String> brokenPeers() {
    ManagerPart part = node.manager();
    if (part == null) {
      return List.of();
    }
    View view = part.view();
    return part.managerNodes().stream()
        .flatMap(each -> Stream.ofNullable(view.node(each.id())))
        .filter(peer ->
            !peer.id().equals(part.id())
                && peer.status().state() == Node.NodeState.READY
                && BrokenNotice.isIn(peer.description()))
        .map(peer -> "node " + peer.hostname() + " reports that " + peer.description().trouble())
        .toList();
  }

  private List<Trouble> all() {
    Optional<Trouble> lost = lostTask();
    if (lost.isPresent()) {
      return List.of(lost.get()); // Other checks could use a class whose initialization has failed.
    }
    ManagerPart part = node.manager();
    List<Trouble> found = new ArrayList<>();
    if (node.isRemoved()) {
      List<String> rivals = part == null ? List.of() : part.rivals().conflicts();
      add(found, Cause.REMOVED, List.of(rivals.isEmpty() ? OwnTasks.REMOVED : UNKNOWN_TO_RIVAL));
      add(found, Cause.REMOVED, rivals);
      return found;
    }
    add(found, Cause.ADDRESS, node.addressTroubles());
    if (part != null) {
      addOfManager(found, part);
    }
    if (!node.hasSession()) {
      add(
          found,
          Cause.NO_SESSION,
          List.of(
              "this node has no session with the leader",
              node.refusal(),
              node.groupConflict().orElse("")));
    }
    if (found.isEmpty() && part != null) {
      part.progress().stall().ifPresent(found::add);
    }
    node.restartTrouble().ifPresent(found::add);
    return found;
  }

  private void addOfManager(List<Trouble> found, ManagerPart part) {
    Optional<Trouble> log = logTrouble(part);
    log.or(part.health()::cause).ifPresent(found::add);
    if (part.health().isUncallable()) {
      found.add(
          new Trouble(
              Cause.UNCALLABLE,
              "this manager leads, but most other managers cannot call it. Check that the firewall lets them connect to "
                  + part.address()
                  + " and "
                  + part.group().address()));
    }
    if (part.leader() == null) {
      add(
          found,
          Cause.NO_LEADER,
          List.of("no manager leads the swarm, as far as this manager knows"));
      add(found, Cause.NO_LEADER, part.misplacedPeers());
      add(found, Cause.NO_LEADER, part.rivals().conflicts());
      add(found, Cause.NO_LEADER, newAddressAdvice(part).stream().toList());
    }
    View view = part.view();
    if (Migrations.arePending(view)) {
      int level = view.cluster().featureLevel();
      found.add(
          new Trouble(
              Cause.NOT_MIGRATED,
              Migrations.areBlocked(view)
                  ? Migrations.advice(level)
                  : "no leader has migrated the swarm's state from feature level "
                      + level
                      + " yet"));
    }
    if (log.isPresent()) {
      add(found, Cause.DISK_FULL, List.of(node.diskWarning()));
    }
  }

  private static void add(List<Trouble> found, Cause cause, List<String> messages) {
    messages.stream()
        .filter(each -> !each.isEmpty())
        .forEach(each -> found.add(new Trouble(cause, each)));
  }

  /** Returns a fault of the manager that is certain, without waiting for its health checks. */
  Optional<Trouble> fault(ManagerPart part) {
    return logTrouble(part).or(this::lostTask);
  }

  private static Optional<Trouble> logTrouble(ManagerPart part) {
    return stoppedLog(part).or(() -> part.group().health().trouble());
  }

  private static Optional<Trouble> stoppedLog(ManagerPart part) {
    return part.manager().store().failure().map(LogStoppedException::troubleOf);
  }

  /** Returns the shortage that has cost one of the node's vital loops a task. */
  private Optional<Trouble> lostTask() {
    ManagerPart part = node.manager();
    return vitalLoops
        .loss()
        .or(() -> part == null ? Optional.empty() : part.group().loops().loss())
        .flatMap(loss ->
            Trouble.ofShortage(
                loss.error(),
                "an OutOfMemoryError has interrupted the work of the thread " + loss.loop()));
  }

  /** Adds the notice of a broken manager to the node's description, if its manager is broken. */
  NodeDescription withBrokenNotice(NodeDescription description) {
    ManagerPart part = node.manager();
    // A full heap may have ended the checks of the manager's health, so its loss is read directly.
    Optional<Trouble> lost = lostTask();
    Optional<Trouble> cause = part == null ? Optional.empty() : lost.or(part.health()::cause);
    if (part == null || cause.isEmpty()) {
      return description;
    }
    NodeDescription broken = BrokenNotice.add(description, cause.get(), part.unreachableLeader());
    return lost.isPresent() || part.health().givesUpWorkers()
        ? BrokenNotice.withdrawWorkers(
            broken, part.view().services(), worker -> hasOtherNodeFor(part, worker))
        : broken;
  }

  /**
   * Checks whether another node could run a declared worker. The health of the other nodes counts
   * only while this manager receives entries. A former leader that nobody could call has last seen
   * all of them as down.
   */
  private static boolean hasOtherNodeFor(ManagerPart part, ServiceSpec worker) {
    boolean current = part.hasKnownLeader() && logTrouble(part).isEmpty();
    Eligibility eligibility = part.eligibility();
    return part.view().nodes().stream()
        .filter(other ->
            !other.id().equals(part.id())
                && other.spec().availability() == Node.Availability.ACTIVE)
        .filter(
            other -> !current || (other.isSchedulable() && !BrokenNotice.isIn(other.description())))
        .anyMatch(other ->
            WorkerDeclarations.of(other, worker) != null && eligibility.allows(worker, other));
  }

  /** Returns advice for a manager that has moved since a leader last recorded its address. */
  private static Optional<String> newAddressAdvice(ManagerPart part) {
    String now = part.address().toString();
    return Optional.ofNullable(part.view().node(part.id()))
        .map(Node::manager)
        .map(Node.ManagerStatus::address)
        .filter(known -> !known.isEmpty() && !known.equals(now) && !part.isOnlyManager())
        .map(known ->
            "the address of this manager has changed from "
                + known
                + " to "
                + now
                + "; if all managers have new addresses, give the other nodes this address in their"
                + " setting 'join', and restart them with 'swarm4j restart --force'");
  }
}
