package io.swarm4j.internal.records;

import io.swarm4j.Records;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.internal.admission.RecordLimits;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.Owners;
import io.swarm4j.internal.queue.JobRuns;
import io.swarm4j.internal.queue.NewRequest;
import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.internal.services.AppliedSpec;
import io.swarm4j.internal.services.ConfigsApi;
import io.swarm4j.internal.services.NetworksApi;
import io.swarm4j.internal.services.SecretsApi;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.write.internal.Premise;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link SwarmTransaction} by recording reads and writes in a {@link Draft}.
 *
 * <p>The methods run on the thread of the function that the user passed as the transaction. Writes
 * are only recorded there, and are executed during the commit. Most validation errors therefore
 * appear only at the commit. The recorded writes use the same code as the non-transactional API,
 * and never call user code. All mutable state is in the draft.
 *
 * @param host the backend of the {@code Swarm} API through which the user started the transaction
 * @param scope the scope in which the names of services, networks, secrets and configs are resolved
 */
public record TransactionApi(Host host, Draft draft, String scope, boolean ofController)
    implements SwarmTransaction {

  @Override
  public <T> Optional<T> get(Records<T> records, String name) {
    RecordsApi<T> own = RecordsApi.of(host, records);
    return Optional.ofNullable(read(own, name)).map(own::decode);
  }

  @Nullable StoredRecord read(RecordsApi<?> records, String name) {
    Premise.Key key = records.key(name);
    return (StoredRecord) key.find(readable(records, key));
  }

  @Override
  public <T> SortedMap<String, T> list(Records<T> records) {
    RecordsApi<T> own = RecordsApi.of(host, records);
    State state =
        readable(own, new Premise.Key(Premise.Type.LIST, own.host().scope(), own.kind(), ""));
    SortedMap<String, T> all = new TreeMap<>();
    own.stored(state).forEach(record -> all.put(record.name(), own.decode(record)));
    return Collections.unmodifiableSortedMap(all);
  }

  private State readable(RecordsApi<?> records, Premise.Key key) {
    State state = draft.read(key);
    requireLive(state, key.scope(), records.host().scopeId());
    return state;
  }

  @Override
  public <T> Written put(Records<T> records, String name, T value) {
    return put(RecordsApi.of(host, records), name, value, false);
  }

  /**
   * Adds a write to this transaction that stores {@code value} in the user's record with the given
   * name.
   *
   * @param always whether to store the record even if its value is unchanged, which gives it a new
   *     version
   */
  <T> Written put(RecordsApi<T> records, String name, T value, boolean always) {
    Premise.Key key = records.key(name);
    StoredRecord record = records.encode(name, value);
    draft.content().add(record.value().bytes());
    draft.overwrite(
        key,
        record.value().size(),
        (tx, _, _) -> {
          requireLive(tx, key.scope(), records.host().scopeId());
          StoredRecord present = tx.record(record.id());
          if (always || present == null || !present.value().equals(record.value())) {
            // Checks the limits on stored records, but leaves the data that the check reads out of
            // conflict detection. The leader repeats this check on its newest state (see
            // Readmission).
            ReadSet.unrecorded(tx, () -> RecordLimits.check(tx, record));

            tx.put(record);
          }
        });
    return written(key);
  }

  @Override
  public void remove(Records<?> records, String name) {
    RecordsApi<?> own = RecordsApi.of(host, records);
    Premise.Key key = own.key(name);
    draft.content().add("remove");
    draft.write(
        key,
        0,
        (tx, _, _) -> {
          requireLive(tx, key.scope(), own.host().scopeId());
          if (key.find(tx) instanceof StoredRecord present) {
            Owners.remove(tx, present.id());
          }
        });
  }

  @Override
  public Optional<Service> service(String name) {
    Premise.Key key = key(Premise.Type.SERVICE, name);
    return Optional.ofNullable((Service) key.find(draft.read(key)));
  }

  @Override
  public Written apply(ServiceSpec spec) {
    Premise.Key key = key(Premise.Type.SERVICE, spec.name());
    // Resolves the image tag, unless a controller is applying an image that the stored service has
    // already resolved. A controller applies the same spec repeatedly, and resolving again would
    // update the service whenever the tag points to a new image.
    if (!ofController
        || !(key.find(draft.snapshot()) instanceof Service present
            && AppliedSpec.knowsImage(present, spec))) {
      draft.resolve(spec);
    }
    return write(
        key,
        ServiceSpec.class,
        spec,
        (tx, ids, pins) -> services().applied(tx, spec, pins, ids::service, !ofController));
  }

  @Override
  public void autoscale(String service, int replicas) {
    write(
        key(Premise.Type.SERVICE, service),
        String.class,
        "autoscale " + replicas,
        (tx, _, _) -> services().autoscale(tx, named(tx, service), replicas));
  }

  private ServicesApi services() {
    return new ServicesApi(host, host.registry(), false);
  }

  @Override
  public Written apply(NetworkSpec spec) {
    return write(
        key(Premise.Type.NETWORK, spec.name()),
        NetworkSpec.class,
        spec,
        (tx, ids, _) -> {
          NetworkId id = ids.network();
          // Skips the write in a preview if the network already exists. A preview runs the
          // transaction's writes on a private copy of the state, to serve its reads. Only the real
          // commit knows how admission hooks change the spec.
          if (!draft.isPreview(tx) || tx.networkNamed(spec.name()) == null) {
            new NetworksApi(host).apply(tx, spec, id);
          }
        });
  }

  @Override
  public Written apply(SecretSpec spec) {
    return write(
        key(Premise.Type.SECRET, spec.name()),
        SecretSpec.class,
        spec,
        (tx, ids, _) -> new SecretsApi(host).apply(tx, spec, ids));
  }

  @Override
  public Written apply(ConfigSpec spec) {
    return write(
        key(Premise.Type.CONFIG, spec.name()),
        ConfigSpec.class,
        spec,
        (tx, ids, _) -> new ConfigsApi(host).apply(tx, spec, ids));
  }

  @Override
  public void removeService(String name) {
    write(
        key(Premise.Type.SERVICE, name),
        String.class,
        "remove",
        (tx, _, _) -> {
          Service present = tx.serviceNamed(name);
          if (present != null) {
            RequestWrites.removeWithRequests(tx, present);
          }
        });
  }

  @Override
  public void promote(String service) {
    write(
        key(Premise.Type.SERVICE, service),
        String.class,
        "promote",
        (tx, _, _) -> ServiceWrites.promote(tx, named(tx, service)));
  }

  @Override
  public void abort(String service) {
    write(
        key(Premise.Type.SERVICE, service),
        String.class,
        "abort",
        (tx, _, _) -> ServiceWrites.abort(tx, named(tx, service)));
  }

  @Override
  public int run(String job, Map<String, String> parameters) {
    Map<String, String> given = new TreeMap<>(parameters);
    given.forEach((name, value) -> {
      draft.content().add(name);
      draft.content().add(value);
    });
    String trace = host.callContext().trace(job);
    write(
        key(Premise.Type.SERVICE, job),
        String.class,
        "run",
        JobRuns.size(given) + trace.length(),
        (tx, _, _) -> JobRuns.start(tx, JobRuns.find(tx, named(tx, job).name()), given, trace));
    Service started = service(job).orElseThrow();
    return Objects.requireNonNull(Objects.requireNonNull(started.job()).latest()).iteration();
  }

  @Override
  public boolean enqueue(
      String job, Map<String, String> parameters, @Nullable Instant due, @Nullable String key) {
    return enqueue(new NewRequest(host, job, parameters, due, key));
  }

  /** Adds a request to this transaction, and returns whether it gets its key. */
  public boolean enqueue(NewRequest request) {
    request.content().forEach(draft.content()::add);
    Premise.Key target = request.target(scope);
    boolean free = !request.hasKey() || request.getsKey(draft.read(target).in(scope));
    if (request.hasKey()) {
      request.requireSameIfRunning(draft.read(target).in(scope));
      // A deployment can block or unblock the key's holder without changing its record.
      draft.assume(state -> request.getsKey(state.in(scope)));
    }
    write(
        target,
        String.class,
        "",
        request.size(),
        (tx, _, _) -> {
          if (draft.isPreview(tx)) {
            request.preview(tx);
          } else {
            request.store(tx, draft.context().actor(), free);
          }
        });
    return free;
  }

  /**
   * Returns the service with the given name. Ids are not accepted, because the commit detects
   * conflicting changes by name.
   *
   * @throws NotFoundException if there is no such service
   */
  private static Service named(State state, String name) {
    Service service = state.serviceNamed(name);
    if (service == null) {
      throw NotFoundException.of("service", name);
    }
    return service;
  }

  @Override
  public Written applyScope(String name, ScopeQuota quota) {
    host.requireOperator("other scopes");
    Premise.Key key =
        new Premise.Key(Premise.Type.SCOPE, "", "", Objects.requireNonNull(name, "name"));
    draft.content().add(ScopeQuota.class, Objects.requireNonNull(quota, "quota"));
    draft.write(key, 0, (tx, ids, _) -> ScopesApi.apply(tx, name, quota, ids.scope()));
    return written(key);
  }

  @Override
  public SwarmTransaction in(String other) {
    if (!other.equals(host.scope())) {
      host.requireOperator("other scopes");
    }
    return new TransactionApi(host, draft, other, ofController);
  }

  @Override
  public Instant now() {
    return draft.now();
  }

  @Override
  public void callAgainAfter(Duration delay) {
    if (!ofController) {
      throw new IllegalStateException("only a controller can be called again; see Swarm.control");
    }
    Check.of("transaction").present(delay, "delay").duration(delay, "delay").orThrow();
    draft.callAgainAfter(delay);
  }

  private Premise.Key key(Premise.Type type, String name) {
    return new Premise.Key(type, scope, "", Objects.requireNonNull(name, "name"));
  }

  /**
   * Adds a write to this transaction. {@code step} performs the write later, at commit time, and
   * can access only the objects of this instance's scope.
   */
  private <S> Written write(Premise.Key key, Class<S> type, S content, Draft.Step step) {
    return write(key, type, content, 0, step);
  }

  /**
   * Adds a write to this transaction. The write is executed later, by running {@code step} with
   * access to only this transaction's tenant scope.
   *
   * @param more the bytes to count towards the transaction's size limit in addition to {@code
   *     content}
   */
  private <S> Written write(Premise.Key key, Class<S> type, S content, int more, Draft.Step step) {
    draft.write(
        key,
        draft.content().add(type, content) + more,
        (tx, ids, pins) -> {
          requireLive(tx, scope, null);
          step.run(tx.in(scope), ids, pins);
        });
    return written(key);
  }

  private Written written(Premise.Key key) {
    return (records, name) -> {
      RecordsApi<?> kind = RecordsApi.of(host, records);
      Premise.Key owner = kind.key(name);
      draft.content().add("owned by " + owner);
      draft.restsOn(owner);
      draft.amend(key, (tx, _, _) -> adopt(tx, key, owner));
    };
  }

  private static void adopt(Transaction tx, Premise.Key key, Premise.Key owner) {
    if (!(owner.find(tx) instanceof StoredRecord record)) {
      throw new NotFoundException(
          owner.kind()
              + " "
              + owner.name()
              + " does not exist; put the owner record before the objects that it owns");
    }
    StoreObject object = key.find(tx);
    if (object != null) { // Skips an object that a later write of the transaction has removed.
      String type = key.kind().isEmpty() ? key.type().name().toLowerCase(Locale.ROOT) : key.kind();
      Owners.adopt(tx, object, record, type + " " + key.name());
    }
  }

  /**
   * Throws a {@link NotFoundException} if a named scope does not exist or is being removed.
   *
   * @param id the expected id of the scope, or null to accept any scope with that name
   */
  static void requireLive(State state, String name, @Nullable ScopeId id) {
    if (!name.isEmpty()) {
      Scope scope = state.scopeNamed(name);
      if (scope == null || scope.isRemoved() || (id != null && !id.equals(scope.id()))) {
        throw NotFoundException.of("scope", name);
      }
    }
  }
}
