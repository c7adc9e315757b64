package io.swarm4j;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Reads and writes that take effect together or not at all; see {@link Swarm#transact} and {@link
 * Controller}. Reads see one snapshot and the transaction's own writes. The writes are carried out
 * in order at the commit, if nothing that was read has changed; a write that is refused there fails
 * the whole transaction. One that would change nothing is skipped.
 *
 * <p>A transaction has at most 1,000 writes, with 1 MiB of values. It is not thread-safe, and ends
 * when the function that got it returns.
 */
public interface SwarmTransaction {

  /** An object that this transaction writes. */
  interface Written {
    /**
     * Has the object go when a record is removed: a record, service or scope at once, and a
     * network, secret or config when no service uses it any more. The commit fails if the record
     * does not exist at this point of the transaction, or if another one owns the object.
     */
    void ownedBy(Records<?> records, String name);
  }

  /** The value of a record; empty if there is none. */
  <T> Optional<T> get(Records<T> records, String name);

  /** All records of a kind, by name. Any change among them conflicts with this transaction. */
  <T> SortedMap<String, T> list(Records<T> records);

  /** Creates or replaces a record. */
  <T> Written put(Records<T> records, String name, T value);

  /** Removes a record, if there is one, and what it owns. */
  void remove(Records<?> records, String name);

  /** The service of a name; empty if there is none. */
  Optional<Service> service(String name);

  /**
   * Creates or updates a service, as {@link Services#apply(ServiceSpec)} does. In {@link
   * Swarm#transact}, where each request id is a request of its own, it also tries a release again
   * that was aborted or rolled back; in a controller it does not.
   */
  Written apply(ServiceSpec spec);

  /**
   * Sets the replicas of a service on behalf of an autoscaler. Applying a spec with the replicas
   * that the service had before keeps this number, until anything else changes it.
   */
  default void autoscale(String service, int replicas) {
    throw new UnsupportedOperationException("autoscale");
  }

  /** Creates a network. One of that name must have the same spec, because networks never change. */
  Written apply(NetworkSpec spec);

  /** Creates a secret, or adds a version if the latest one has another spec. */
  Written apply(SecretSpec spec);

  /** Creates a config, or adds a version if the latest one has another spec. */
  Written apply(ConfigSpec spec);

  /** Removes the service of a name, if there is one. */
  void removeService(String name);

  /** Promotes the release that the service of a name holds, as {@link Services#promote} does. */
  void promote(String service);

  /** Aborts the release that the service of a name holds, as {@link Services#abort} does. */
  void abort(String service);

  /**
   * Starts a run of a job, as {@link Jobs#run} does.
   *
   * @return the number of the run
   */
  int run(String job, Map<String, String> parameters);

  /**
   * Creates a scope, or changes its quota.
   *
   * @throws io.swarm4j.model.PermissionDeniedException in a tenant's transaction
   */
  Written applyScope(String name, ScopeQuota quota);

  /**
   * The same transaction for the services, networks, secrets and configs of another scope. A {@link
   * Records} object always means the records of the scope that it came from.
   *
   * @throws io.swarm4j.model.PermissionDeniedException in a tenant's transaction
   */
  SwarmTransaction in(String scope);

  /** The swarm's time when this attempt began. */
  Instant now();

  /**
   * Has the controller called again for the same record once this much time has passed after the
   * commit. Of several delays the shortest counts, and an earlier call of the controller cancels
   * it.
   *
   * @throws IllegalStateException unless this is a controller's transaction
   */
  void callAgainAfter(Duration delay);
}
