package io.swarm4j.store.internal;

import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.collections.ComputedList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the tables of a {@link View}, which is the only subclass. The two classes are separate so
 * that the store can read the tables, while the API does not show them.
 */
public abstract class TableView extends StateReader {
  private static final List<StoredKind> SERVICES_AND_NETWORKS =
      List.of(StoredKind.SERVICE, StoredKind.NETWORK);
  private static final List<StoredKind> REFERENCES =
      List.of(StoredKind.NETWORK, StoredKind.SECRET, StoredKind.CONFIG);

  private final Tables tables;
  private final Confinement rule;

  /** The view of all scopes, or null if that is this view. */
  private final @Nullable View whole;

  private final @Nullable ReadSet reads;

  /** The fields of a view, which only this package can create or read. */
  public static final class Contents {
    private final Tables tables;
    private final @Nullable ReadSet reads;
    private final Confinement rule;
    private final @Nullable View whole;

    private Contents(
        Tables tables, @Nullable ReadSet reads, Confinement rule, @Nullable View whole) {
      this.tables = tables;
      this.reads = reads;
      this.rule = rule;
      this.whole = whole;
    }
  }

  /** Creates the empty state. */
  protected TableView() {
    this(new Contents(Tables.EMPTY, null, Confinement.NONE, null));
  }

  protected TableView(Contents contents) {
    this.tables = contents.tables;
    this.reads = contents.reads;
    this.rule = contents.rule;
    this.whole = contents.whole;
  }

  /** Calls the constructor of {@link View}. */
  protected abstract View create(Contents contents);

  static View viewOf(Tables tables) {
    return viewOf(tables, null);
  }

  static View viewOf(Tables tables, @Nullable ReadSet reads) {
    return inside(View.EMPTY).create(new Contents(tables, reads, Confinement.NONE, null));
  }

  /** Gives access to the package-private methods, which {@link View} does not inherit. */
  static TableView inside(View view) {
    return view;
  }

  @Override
  public View in(String scope) {
    if (!rule.isNone() && scope.equals(rule.scope())) {
      return (View) this;
    }
    return (rule.isTenant() ? inside(View.EMPTY) : this).under(Confinement.to(scope));
  }

  @Override
  public String confinedTo() {
    return rule.scope();
  }

  @Override
  @Nullable ReadSet reads() {
    return reads;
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
    return whole == null ? (View) this : whole;
  }

  boolean hasScopes() {
    return !tables.objects().scopes().isEmpty();
  }

  /**
   * Returns {@code other} with the same restriction as this view. If this view shows only the
   * objects of one scope, so does the result.
   */
  View withSameConfinement(View other) {
    return rule.isNone() ? other : inside(other).under(rule);
  }

  View under(Confinement other) {
    return create(new Contents(tables, reads, other, whole()));
  }

  /**
   * Builds a view from the given objects. This is used to load snapshots.
   *
   * @param revision the revision of the state
   * @param objects all objects in their stored form, including the cluster object
   */
  public static View of(long revision, Iterable<StoreObject> objects) {
    return StoreTransaction.load(revision, objects);
  }

  /**
   * Returns all objects of this state, for writing snapshots. Objects that other objects refer to
   * come first.
   */
  public Iterable<StoreObject> objects() {
    List<StoreObject> all = List.of();
    for (StoredKind kind : StoredKind.values()) {
      all = ComputedList.concat(all, list(kind));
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
   * Returns whether both views are confined to the same scope, and no service or network was
   * written between them. If so, data that was derived only from services and networks is still
   * valid. Takes constant time.
   */
  public boolean sharesServicesAndNetworksWith(View other) {
    return rule.hasSameScopeAs(inside(other).rule)
        && tables.objects().shares(SERVICES_AND_NETWORKS, inside(other).objectTables());
  }

  /**
   * Checks in constant time whether the networks, secrets and configs that a service spec names
   * resolve to the same ids in both views. Returns true if two conditions hold. Both views must be
   * restricted to the same tenant scope. No network, secret or config may have been written between
   * the revisions of the two views.
   */
  public boolean sharesReferencesWith(View other) {
    return rule.hasSameScopeAs(inside(other).rule)
        && tables.objects().shares(REFERENCES, inside(other).objectTables());
  }

  /**
   * Returns a view that contains only this view's scopes, networks, secrets and configs. That is
   * sufficient for {@link #sharesReferencesWith}, so a cache can hold the result for later
   * comparisons without keeping the whole state in memory.
   */
  public View referencesOnly() {
    return withSameConfinement(
        viewOf(Tables.withoutTasks(revision(), tables.objects().only(REFERENCES))));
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
