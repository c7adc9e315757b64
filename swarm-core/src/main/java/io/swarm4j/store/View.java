package io.swarm4j.store;

import io.swarm4j.model.StoreObject;
import io.swarm4j.store.internal.StoredKind;
import java.util.ArrayList;
import java.util.List;

/**
 * The state at one revision; never changes, costs nothing to take or to keep, and may be read by
 * any thread.
 */
public final class View extends StateReader implements State {

  /** Before anything was stored. */
  public static final View EMPTY = new View(Tables.EMPTY);

  private static final List<StoredKind> SERVICES_AND_NETWORKS =
      List.of(StoredKind.SERVICE, StoredKind.NETWORK);
  private static final List<StoredKind> REFERENCES =
      List.of(StoredKind.NETWORK, StoredKind.SECRET, StoredKind.CONFIG);

  private final Tables tables;
  private final Confinement rule;
  private final View whole;

  View(Tables tables) {
    this.tables = tables;
    this.rule = Confinement.NONE;
    this.whole = this;
  }

  private View(View whole, Confinement rule) {
    this.tables = whole.tables;
    this.rule = rule;
    this.whole = whole;
  }

  @Override
  public View in(String scope) {
    if (!rule.isNone() && scope.equals(rule.scope())) {
      return this;
    }
    return new View(rule.isTenant() ? EMPTY : whole, Confinement.to(scope));
  }

  @Override
  public String confinedTo() {
    return rule.scope();
  }

  @Override
  Confinement rule() {
    return rule;
  }

  @Override
  ObjectTables objectTables() {
    return tables.objects();
  }

  @Override
  TaskIndex taskIndex() {
    return tables;
  }

  View whole() {
    return whole;
  }

  boolean hasScopes() {
    return !tables.objects().scopes().isEmpty();
  }

  /** Another state, confined as this one is. */
  View alike(View other) {
    return rule.isNone() ? other : other.under(rule);
  }

  View under(Confinement other) {
    return new View(whole, other);
  }

  /**
   * The state that consists of the given objects, for reading snapshots.
   *
   * @param revision the revision that it had
   * @param objects all objects, the cluster among them, as stored
   */
  public static View of(long revision, Iterable<StoreObject> objects) {
    return StoreTransaction.load(revision, objects);
  }

  /** The state that a committed entry leads to from here. */
  public View after(LogEntry entry) {
    StoreTransaction tx = new StoreTransaction(this, entry.at(), Integer.MAX_VALUE);
    tx.replay(entry);
    return alike(tx.result(tx.netChanges(), entry.authors()));
  }

  /** All objects of this state, for writing snapshots; those that others refer to come first. */
  public Iterable<StoreObject> objects() {
    List<StoreObject> all = new ArrayList<>(taskCount() + 64);
    for (StoredKind kind : StoredKind.values()) {
      all.addAll(list(kind));
    }
    return all;
  }

  Tables tables() {
    return tables;
  }

  @Override
  public long revision() {
    return tables.revision();
  }

  /**
   * Whether both show the same scopes, and neither a service nor a network was written between this
   * view and {@code other}; takes constant time. What is derived from them alone then still holds.
   */
  public boolean sharesServicesAndNetworksWith(View other) {
    return rule.hidesAs(other.rule)
        && tables.objects().shares(SERVICES_AND_NETWORKS, other.tables.objects());
  }

  /**
   * Whether both show the same scopes, and no network, secret or config was written between this
   * view and {@code other}; takes constant time. What a spec names then still has the same id.
   */
  public boolean sharesReferencesWith(View other) {
    return rule.hidesAs(other.rule) && tables.objects().shares(REFERENCES, other.tables.objects());
  }

  /**
   * A view that {@link #sharesReferencesWith} tells from others as it does this one, and that holds
   * on to nothing else; to be kept instead of it.
   */
  public View referencesOnly() {
    return alike(new View(Tables.withoutTasks(revision(), tables.objects().only(REFERENCES))));
  }

  @Override
  public String toString() {
    return "View[revision "
        + revision()
        + ", "
        + (hides() ? services().size() : tables.objects().table(StoredKind.SERVICE).size())
        + " services, "
        + taskCount()
        + " tasks]";
  }
}
