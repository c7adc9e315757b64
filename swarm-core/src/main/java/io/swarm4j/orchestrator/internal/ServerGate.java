package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.ServerClaims;
import io.swarm4j.volume.internal.ServerClaims.Claim;
import io.swarm4j.volume.internal.VolumeClaims;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Grants the {@link ServerClaims} of tasks, so that no two tasks of a scope run the same server on
 * the same data. Claims are granted in the order of their arrival.
 *
 * <p>This class owns an index of the claims, which a new leader rebuilds. It runs on the leader's
 * loop as part of {@link VolumeKeeper}.
 */
final class ServerGate {
  private final Map<TaskId, Claim> claims = new LinkedHashMap<>();
  private final Map<String, Set<TaskId>> holders = new HashMap<>();
  private final Set<TaskId> waiting = new LinkedHashSet<>();

  void begin(Transaction tx) {
    ServerClaims.all(tx).forEach(claim -> index(claim.task(), claim));
    List.copyOf(claims.keySet()).forEach(task -> endIfOver(tx, task, tx.task(task)));
    List.copyOf(waiting).forEach(task -> decide(tx, task));
  }

  void reconcile(List<Change> changes, Transaction tx) {
    boolean changed = false;
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        if (!claims.isEmpty() && claims.containsKey(task.id())) {
          endIfOver(tx, task.id(), task);
        }
        continue;
      }
      changed = true;
      Claim claim = ServerClaims.in(change.latest());
      if (claim != null) {
        index(claim.task(), ServerClaims.of(tx, claim.task()));
      } else if (change.after() == null && change.before() instanceof Node node) {
        ServerClaims.release(tx, node.id(), _ -> true);
      }
    }
    if (changed) {
      List.copyOf(waiting).forEach(task -> decide(tx, task));
    }
  }

  private void index(TaskId task, @Nullable Claim claim) {
    Claim former = claim == null ? claims.remove(task) : claims.put(task, claim);
    if (former != null) {
      former
          .places()
          .keySet()
          .forEach(place ->
              holders.computeIfPresent(
                  place, (_, tasks) -> tasks.remove(task) && tasks.isEmpty() ? null : tasks));
    }
    if (claim != null && !claim.granted()) {
      waiting.add(task);
      return;
    }
    waiting.remove(task);
    if (claim != null) {
      claim
          .places()
          .keySet()
          .forEach(place -> holders.computeIfAbsent(place, _ -> new LinkedHashSet<>()).add(task));
    }
  }

  /** Ends a claim whose task is known not to run, and never will. */
  private void endIfOver(Transaction tx, TaskId id, @Nullable Task task) {
    Claim claim = Objects.requireNonNull(claims.get(id));
    boolean ended =
        task != null
            && task.state().isTerminal()
            && (task.state() != TaskState.ORPHANED || isFenced(tx, task));
    if (ended || tx.node(claim.node()) == null) {
      ServerClaims.end(tx, id);
    }
  }

  private static boolean isFenced(State state, Task task) {
    return state.task(task.id()) != null && state.specOf(task).isFenced();
  }

  private void decide(Transaction tx, TaskId id) {
    Claim claim = ServerClaims.of(tx, id);
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (claim == null
        || claim.granted()
        || task == null
        || service == null
        || !task.isDesiredAlive()) {
      return;
    }
    boolean isExclusive = !DataPolicies.isMultiWriter(service.spec());
    TaskId rival = isExclusive ? rival(tx, claim) : null;
    // A single writer has its lease, which outlasts a restore.
    boolean unconfirmed =
        !claim.places().isEmpty()
            && !tx.specOf(task).isFenced()
            && (LostRevisions.of(tx).unconfirmed()
                || (isExclusive && claim.unreportedNode(tx) != null));
    // A replica that has waited must not take the data between the two tasks of an updated slot.
    Task former = claim.rival() == null ? null : tx.task(claim.rival());
    boolean yields =
        former != null
            && former.serviceId().equals(task.serviceId())
            && !former.slot().equals(task.slot())
            && ServiceWrites.isRollingOut(service)
            && !ServiceWrites.isPaused(service)
            && OutdatedTasks.isOutdated(tx, service, task);
    boolean granted = rival == null && !unconfirmed && !yields;
    Claim decided = claim.decided(granted, rival == null && yields ? claim.rival() : rival);
    ServerClaims.put(tx, decided);
    index(id, decided);
    if (granted) {
      VolumeClaims.claimRecorded(tx, task);
    } else if (rival != null) {
      VolumeClaims.withdraw(tx, task, false);
    }
  }

  private @Nullable TaskId rival(State state, Claim claim) {
    return claim.places().keySet().stream()
        .flatMap(place -> holders.getOrDefault(place, Set.of()).stream())
        .flatMap(holder -> Stream.ofNullable(ServerClaims.of(state, holder)))
        .filter(holder -> holder.blocks(state, claim))
        .map(Claim::task)
        .findFirst()
        .orElse(null);
  }

  void end() {
    claims.clear();
    holders.clear();
    waiting.clear();
  }
}
