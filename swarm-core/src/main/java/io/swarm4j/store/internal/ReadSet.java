package io.swarm4j.store.internal;

import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static volatile @Nullable Access access;

  private final Set<ReadKey> keys = new LinkedHashSet<>();

  /**
   * Lets the classes in this package call package-private methods of the store's views and
   * transactions, which are in another package. Those methods therefore need not be public.
   */
  public interface Access {
    View recording(View view, ReadSet reads);

    /**
     * Makes {@code tx} record its queries in {@code reads}, or stop recording if {@code reads} is
     * null. Returns the previous read set of the transaction.
     */
    @Nullable ReadSet swap(Transaction tx, @Nullable ReadSet reads);

    List<StoreObject> list(State state, StoredKind kind);

    RequestTable requests(State state, String scope);

    /** Returns the number of users' request ids in all scopes. */
    int requestIds(State state);

    Map<String, Integer> requestIdsByScope(State state);

    List<Volume> volumesNamed(State state, String name);

    List<Volume> volumesOf(State state, String service, @Nullable SlotKey slot);

    List<ServiceId> mounting(State state, String name);

    Iterable<ServiceId> users(State state, String scope, StoredKind kind, String reference);

    Demand demand(State state);

    long payloadBytes(State state);

    int count(State state, StoredKind kind);
  }

  /**
   * Registers the object through which this package calls package-private methods of the store. The
   * store calls this method once, before it creates its first view of the state.
   */
  public static void grant(Access toStore) {
    access = toStore;
  }

  public static Access access() {
    return Objects.requireNonNull(access, "no state exists yet");
  }

  /**
   * Returns a view that records its queries in this read set. The view has the same state as the
   * given view, and shows the objects of all scopes.
   */
  public View recording(View view) {
    return access().recording(view, this);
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
    ReadSet reads = access().swap(tx, null);
    access().swap(tx, reads);
    if (reads != null) {
      keys.forEach(reads::add);
    }
  }

  private static <T> T with(Transaction tx, @Nullable ReadSet reads, Supplier<T> reader) {
    ReadSet former = access().swap(tx, reads);
    try {
      return reader.get();
    } finally {
      access().swap(tx, former);
    }
  }

  public synchronized void add(ReadKey key) {
    keys.add(key);
  }

  /** Returns the queries that have been recorded so far, in the order of their first use. */
  public synchronized List<ReadKey> keys() {
    return List.copyOf(keys);
  }
}
