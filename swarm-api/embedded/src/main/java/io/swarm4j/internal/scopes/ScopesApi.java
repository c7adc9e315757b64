package io.swarm4j.internal.scopes;

import io.swarm4j.Scopes;
import io.swarm4j.Swarm;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Scopes} as transactions on the leader.
 *
 * @param host the root API backend, which sees all scopes
 * @param facade creates the {@link Swarm} API for a backend that is confined to one scope
 */
public record ScopesApi(Host host, Function<Host, Swarm> facade) implements Scopes {

  @Override
  public Swarm create(String name, ScopeQuota quota) {
    return host.join(createAsync(name, quota));
  }

  @Override
  public CompletionStage<Swarm> createAsync(String name, ScopeQuota quota) {
    Objects.requireNonNull(quota, "quota");
    return host.call(context ->
        host.forUsers(
            host.submit(context, tx -> create(tx, name, quota, host.ids().scope()))
                .thenApply(scope -> facade.apply(host.in(scope)))));
  }

  private static Scope create(Transaction tx, String name, ScopeQuota quota, ScopeId id) {

    Scope scope =
        new Scope(
            id,
            Meta.NEW,
            name,
            quota,
            tx.revision(),
            null,
            List.of(),
            null,
            tx.cluster().featureLevel(),
            false);
    requireFree(tx, name);
    return tx.put(scope);
  }

  /** Creates a scope, or changes its quota if the scope already exists. */
  public static void apply(Transaction tx, String name, ScopeQuota quota, ScopeId id) {
    Scope present = tx.scopeNamed(name);
    if (present == null || present.isRemoved()) {
      create(tx, name, quota, id);
    } else if (!present.quota().equals(quota)) {
      tx.put(present.withQuota(quota));
    }
  }

  private static void requireFree(State state, String name) {
    Scope taken = state.scopeNamed(name);
    if (taken != null) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          taken.isRemoved()
              ? "scope " + name + " is still being removed; try again when its tasks have ended"
              : "scope " + name + " already exists; open it, or choose another name");
    }
  }

  @Override
  public Swarm open(String name) {
    return facade.apply(name.isEmpty() ? host.inDefaultScope() : host.in(live(host.view(), name)));
  }

  @Override
  public Swarm open(ScopeId id) {
    // Looks for the scope in this node's copy of the state first, which may be out of date. That is
    // safe, because the returned Swarm checks on every call that the scope still exists.
    Scope known = host.known().scope(id);
    Scope scope = known == null ? host.view().scope(id) : known;
    if (scope == null || scope.isRemoved()) {
      throw NotFoundException.of("scope", id.toString());
    }
    return facade.apply(host.in(scope));
  }

  @Override
  public Scope get(String name) {
    return named(host.view(), name);
  }

  private static Scope named(State state, String name) {
    Scope scope = state.scopeNamed(Objects.requireNonNull(name, "name"));
    if (scope == null) {
      throw name.isEmpty()
          ? new NotFoundException(
              "the default scope is not a stored object and has no quota; pass the name of another"
                  + " scope")
          : NotFoundException.of("scope", name);
    }
    return scope;
  }

  private static Scope live(State state, String name) {
    Scope scope = named(state, name);
    if (scope.isRemoved()) {
      throw new NotFoundException("scope " + name + " is being removed");
    }
    return scope;
  }

  @Override
  public List<Scope> list() {
    return host.view().scopes().stream().sorted(Comparator.comparing(Scope::name)).toList();
  }

  @Override
  public Scope update(String name, ScopeQuota quota) {
    return host.join(updateAsync(name, quota));
  }

  @Override
  public CompletionStage<Scope> updateAsync(String name, ScopeQuota quota) {
    Objects.requireNonNull(quota, "quota");
    return changeQuota(name, _ -> quota);
  }

  /**
   * Changes the quota of a scope atomically, so that concurrent changes are not lost. The function
   * runs on the control loop and must not block.
   */
  public CompletionStage<Scope> changeQuota(String name, UnaryOperator<ScopeQuota> change) {
    return host.submit(tx -> {
      Scope present = live(tx, name);
      return tx.put(present.withQuota(change.apply(present.quota())));
    });
  }

  @Override
  public void remove(String name) {
    host.join(removeAsync(name));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String name) {
    return host.submit(tx -> {
      Scope scope = named(tx, name);
      if (!scope.isRemoved()) {
        tx.put(scope.withRemoved(tx.now()));
      }
      return null;
    });
  }

  @Override
  public void removeWithData(String name) {
    host.join(
        host.submit(tx -> {
          Scope scope = named(tx, name);
          return tx.put((scope.isRemoved() ? scope : scope.withRemoved(tx.now())).deletingData());
        }));
  }

  @Override
  public Scope setPolicy(String name, ScopePolicy policy) {
    Objects.requireNonNull(policy, "policy");
    return host.join(host.submit(tx -> tx.put(live(tx, name).withPolicy(policy))));
  }

  /**
   * Changes a scope policy atomically, so that concurrent changes are not lost.
   *
   * @param name the name of the scope, or null to change the swarm-wide policy
   */
  public void changePolicy(
      @Nullable String name, Function<@Nullable ScopePolicy, ScopePolicy> change) {
    host.join(
        host.submit(tx -> {
          if (name == null) {
            ClusterSpec spec = tx.cluster().spec();
            return tx.put(
                tx.cluster().withSpec(spec.withScopePolicy(change.apply(spec.scopePolicy()))));
          }
          Scope scope = live(tx, name);
          return tx.put(scope.withPolicy(change.apply(scope.policy())));
        }));
  }
}
