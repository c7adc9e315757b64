package io.swarm4j.store.internal;

import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the queries that a request or an admission hook makes of the state, so that conflicting
 * changes can be detected at commit time.
 *
 * <p>The store's getters record the queries themselves, so the reading code cannot forget one. The
 * set holds only the {@linkplain ReadKey keys} of the queries, not their answers. To detect a
 * conflict, a validator repeats each query on the state that the reader started from and on the
 * state at the commit, and compares the answers.
 *
 * <p>Views and transactions without a read set, such as those of the control loop, pay one null
 * check for each read. This class is thread-safe.
 */
public final class ReadSet {

  private final Set<ReadKey> keys = new LinkedHashSet<>();

  /**
   * Returns a view that records its queries in this read set. The view has the same state as the
   * given view, and shows the objects of all scopes.
   */
  public View recording(View view) {
    return TableView.viewOf(TableView.inside(view).tables(), this);
  }

  /** Runs {@code reader}, and adds the queries that it makes of {@code tx} to this set. */
  public <T> T record(Transaction tx, Supplier<T> reader) {
    return with(tx, this, reader);
  }

  /**
   * Runs {@code reader} without adding its queries to the transaction's read set, so that they are
   * not checked for conflicts. Use this only for a check that the leader repeats anyway.
   */
  public static <T> T unrecorded(Transaction tx, Supplier<T> reader) {
    return with(tx, null, reader);
  }

  /**
   * Runs {@code check} without adding its queries to the transaction's read set, so that they are
   * not checked for conflicts. Use this only for a check that the leader repeats anyway.
   */
  public static void unrecorded(Transaction tx, Runnable check) {
    with(
        tx,
        null,
        () -> {
          check.run();
          return true;
        });
  }

  /**
   * Adds queries that were made outside {@code tx} to that transaction's read set. The commit then
   * checks them for conflicts like the transaction's own queries. Does nothing if the transaction
   * has no read set.
   */
  public static void addTo(Transaction tx, List<ReadKey> keys) {
    ReadSet reads = swap(tx, null);
    swap(tx, reads);
    if (reads != null) {
      keys.forEach(reads::add);
    }
  }

  private static <T> T with(Transaction tx, @Nullable ReadSet reads, Supplier<T> reader) {
    ReadSet former = swap(tx, reads);
    try {
      return reader.get();
    } finally {
      swap(tx, former);
    }
  }

  public synchronized void add(ReadKey key) {
    keys.add(key);
  }

  /** Returns the queries that have been recorded so far, in the order of their first use. */
  public synchronized List<ReadKey> keys() {
    return List.copyOf(keys);
  }

  /** Makes a transaction record its queries in a set, or in none, and returns its previous set. */
  private static @Nullable ReadSet swap(Transaction tx, @Nullable ReadSet reads) {
    StoreTransaction whole = (StoreTransaction) Confinement.whole(tx);
    ReadSet former = whole.reads();
    whole.recordInto(reads);
    return former;
  }
}
