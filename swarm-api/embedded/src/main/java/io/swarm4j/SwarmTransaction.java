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
import org.jspecify.annotations.Nullable;

/**
 * A set of reads and writes that take effect together or not at all. {@link Swarm#transact} passes
 * a transaction to its function, and each call of a {@link Controller} receives one.
 *
 * <p>Reads see one snapshot of the state together with the transaction's own writes. At the commit,
 * the writes are applied in order, provided that nothing that was read has changed. If the swarm
 * rejects one write, the whole transaction fails. A write that would change nothing is skipped.
 *
 * <p>A transaction may contain up to 1,000 writes with a total of 1 MiB of values. It is not
 * thread-safe, and it cannot be used after the function that received it has returned. See {@code
 * docs/records.md} in the manual.
 *
 * @since 0.3.0
 */
public interface SwarmTransaction {

  /**
   * A handle to an object that a transaction has written. Call {@link #ownedBy} to have the object
   * removed together with a stored record.
   */
  interface Written {
    /**
     * Makes a record the owner of the object that this transaction has written. Removing the owner
     * later also removes the object. If the object is a record, service or scope, it is removed
     * immediately. If it is a network, secret or config, it is removed once no service uses it.
     *
     * <p>The commit fails if the owner does not exist at this point of the transaction, or if
     * another record already owns the object.
     *
     * @param records the collection of records that contains the owner
     * @param name the name of the owner
     */
    void ownedBy(Records<?> records, String name);
  }

  /**
   * Reads the value of a record.
   *
   * @param <T> the type of the value
   * @param records the records to read from
   * @param name the name of the record
   * @return the value, or empty if the record does not exist
   */
  <T> Optional<T> get(Records<T> records, String name);

  /**
   * Reads all records of one kind. A concurrent change to any record of that kind then conflicts
   * with this transaction.
   *
   * @param <T> the type of the values
   * @param records the records to read
   * @return an unmodifiable map of the values, sorted by record name
   */
  <T> SortedMap<String, T> list(Records<T> records);

  /**
   * Creates or replaces a record.
   *
   * @param <T> the type of the value
   * @param records the records to write to
   * @param name the name of the record
   * @param value the value to store
   * @return a handle through which the record can be given an owner
   * @throws io.swarm4j.model.InvalidSpecException if the name is invalid, or if the value cannot be
   *     encoded in 64 KiB
   */
  <T> Written put(Records<T> records, String name, T value);

  /**
   * Removes a record and the objects that it owns. This method does nothing if the record does not
   * exist.
   *
   * @param records the records to remove from
   * @param name the name of the record
   */
  void remove(Records<?> records, String name);

  /**
   * Reads a service by its name.
   *
   * @param name the name of the service
   * @return the service, or empty if it does not exist
   */
  Optional<Service> service(String name);

  /**
   * Creates or updates a service, as {@link Services#apply(ServiceSpec)} does.
   *
   * <p>An earlier update to the same spec may have been aborted or rolled back. Within {@link
   * Swarm#transact}, this method then starts that update again, because each request id counts as a
   * new request. Within a controller, it does not start the update again.
   *
   * @param spec the desired description of the service
   * @return a handle through which the service can be given an owner
   */
  Written apply(ServiceSpec spec);

  /**
   * Sets the number of replicas of a service on behalf of an autoscaler. Unlike ordinary scaling,
   * this is not undone when the program applies its spec with the earlier number of replicas again.
   * The new number stays until something else changes it.
   *
   * @param service the name of a replicated service
   * @param replicas the new number of replicas
   * @since 0.4.0
   */
  default void autoscale(String service, int replicas) {
    throw new UnsupportedOperationException("autoscale");
  }

  /**
   * Creates a network unless it already exists. Networks cannot be updated, so the transaction
   * fails if a network with this name has a different spec.
   *
   * @param spec the name and settings of the network
   * @return a handle through which the network can be given an owner
   */
  Written apply(NetworkSpec spec);

  /**
   * Creates a secret, or adds a version if the latest version has a different spec.
   *
   * @param spec the name, content and labels of the secret
   * @return a handle through which the secret can be given an owner
   */
  Written apply(SecretSpec spec);

  /**
   * Creates a config, or adds a version if the latest version has a different spec.
   *
   * @param spec the name, content and labels of the config
   * @return a handle through which the config can be given an owner
   */
  Written apply(ConfigSpec spec);

  /**
   * Removes a service. This method does nothing if the service does not exist.
   *
   * @param name the name of the service
   */
  void removeService(String name);

  /**
   * Continues a service update that is on hold, as {@link Services#promote} does.
   *
   * @param service the name of the service
   */
  void promote(String service);

  /**
   * Aborts a service update that is on hold, as {@link Services#abort} does.
   *
   * @param service the name of the service
   */
  void abort(String service);

  /**
   * Starts a run of a job, as {@link Jobs#run} does.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name
   * @return the number of the run
   */
  int run(String job, Map<String, String> parameters);

  /**
   * Stores a request to run a job, as {@link Jobs#enqueue(String, Map)} does.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @since 0.10.0
   */
  default void enqueue(String job, Map<String, String> parameters) {
    enqueue(job, parameters, null, null);
  }

  /**
   * Stores a request with a due time, a key or both. Checking the key counts as a read of this
   * transaction.
   *
   * @param job the name of the job
   * @param parameters the parameters of the run, by name; they may total 4 KiB and are not expanded
   *     as templates
   * @param due the earliest time at which the run starts, or null to start it as soon as possible
   * @param key 1 to 255 characters that identify the request within its scope and job, or null for
   *     no key
   * @return false if nothing is added because a waiting or running request has the key
   * @since 0.10.0
   */
  default boolean enqueue(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    throw new UnsupportedOperationException("enqueue");
  }

  /**
   * Creates a scope, or replaces the quota of an existing scope.
   *
   * @param name the name of the scope
   * @param quota the limits of the scope
   * @return a handle through which the scope can be given an owner
   * @throws io.swarm4j.model.PermissionDeniedException if this is a tenant's transaction
   */
  Written applyScope(String name, ScopeQuota quota);

  /**
   * Returns a view of this transaction that reads and writes the services, networks, secrets and
   * configs of another scope. Records are not affected, because a {@link Records} object always
   * refers to the scope from which it was obtained.
   *
   * @param scope the name of the scope
   * @return a view whose writes are committed together with this transaction
   * @throws io.swarm4j.model.PermissionDeniedException if this is a tenant's transaction and the
   *     scope is not the tenant's own
   */
  SwarmTransaction in(String scope);

  /** {@return the swarm's time at the start of the current attempt of this transaction} */
  Instant now();

  /**
   * Schedules another call of the controller for the same record, after a delay that starts at the
   * commit. If this method is called several times, the shortest delay is used. If the controller
   * is called for the record earlier for another reason, the scheduled call is cancelled.
   *
   * @param delay the time between the commit and the next call
   * @throws IllegalStateException if this transaction does not belong to a controller
   */
  void callAgainAfter(Duration delay);
}
