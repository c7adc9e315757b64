package io.swarm4j.internal.admission;

import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VersionedNames;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the unused versions of the secrets and configs that a request has given a new version. A
 * version is used while any stored spec of a service refers to it, or while a task that has not
 * ended has it.
 */
public final class OldVersions {
  private static final int KEPT = 10;

  private final Transaction tx;

  /** The unused versions that only a full quota displaces, oldest first. */
  private final Deque<StoreObject> spare = new ArrayDeque<>();

  private final List<StoreObject> renewed;
  private boolean hasListedSpare;

  /** Deletes the unused versions beyond the newest ten of each name. */
  OldVersions(Transaction whole, List<Change> changes) {
    this.tx = whole;
    this.renewed =
        changes.stream()
            .filter(change ->
                change.before() == null
                    && change.after() instanceof VersionedPayload added
                    && added.which().version() > 1)
            .map(Change::latest)
            .toList();
    renewed.forEach(latest -> unused(latest, KEPT).forEach(old -> tx.delete(old.id())));
  }

  /** Deletes the oldest version that is still unused, and returns whether there was one. */
  boolean makeRoom() {
    if (!hasListedSpare) {
      hasListedSpare = true;
      renewed.forEach(latest -> spare.addAll(unused(latest, 1)));
    }
    if (spare.isEmpty()) {
      return false;
    }
    tx.delete(spare.remove().id());
    return true;
  }

  /** Returns the unused versions of a name other than the newest ones, oldest first. */
  private List<StoreObject> unused(StoreObject latest, int newest) {
    PayloadVersion name = which(latest);
    if (name.version() <= newest) {
      return List.of();
    }
    State scope = tx.in(latest.scope());
    List<? extends StoreObject> all = latest instanceof Secret ? scope.secrets() : scope.configs();
    List<StoreObject> older =
        all.stream()
            .filter(each -> which(each).isVersionOf(name))
            .sorted(Comparator.comparingInt(each -> -which(each).version()))
            .skip(newest)
            .<StoreObject>map(each -> each)
            .toList();
    Set<PayloadVersion> used = older.isEmpty() ? Set.of() : used(scope, name);
    return older.reversed().stream().filter(each -> !used.contains(which(each))).toList();
  }

  private static Set<PayloadVersion> used(State scope, PayloadVersion name) {
    Set<PayloadVersion> used = new HashSet<>();
    for (Service service : scope.services()) {
      List<PayloadVersion> referred = referredTo(scope, service).filter(name::isVersionOf).toList();
      used.addAll(referred);
      if (!referred.isEmpty()) {
        scope.tasksOf(service.id()).stream()
            .filter(task -> !task.state().isTerminal())
            .flatMap(task -> Stream.ofNullable(task.status().container()))
            .forEach(container -> used.addAll(container.payloads()));
      }
    }
    return used;
  }

  /** Returns the versions to which the current and the earlier specs of a service refer. */
  public static Stream<PayloadVersion> referredTo(State scope, Service service) {
    return Stream.concat(
            Stream.of(service.spec()), service.history().stream().map(Service.SpecRevision::spec))
        .flatMap(spec -> spec.task().container().payloads().stream())
        .distinct()
        .flatMap(reference -> Stream.ofNullable(VersionedNames.payload(scope, reference)))
        .map(VersionedPayload::which);
  }

  private static PayloadVersion which(StoreObject payload) {
    return ((VersionedPayload) payload).which();
  }
}
