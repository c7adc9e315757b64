package io.swarm4j;

import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Creates and manages scopes, which separate the tenants of a swarm. Obtain an instance from {@link
 * Swarm#scopes()}.
 *
 * <pre>{@code
 * Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE.withCpus(4));
 * acme.services().apply(ServiceSpec.of("web", "nginx"));
 * }</pre>
 *
 * <p>The {@link Swarm} of a scope has the usual API, but it lists, finds, watches and changes only
 * the objects of that scope. It has no access to the nodes or to the swarm's settings, and it does
 * not need to be closed. After the scope has been removed, its calls fail with a {@link
 * io.swarm4j.model.NotFoundException}, even if a new scope has the same name.
 *
 * <p>Implementations are thread-safe. See {@code docs/tenants.md} in the manual.
 *
 * @since 0.3.0
 */
public interface Scopes {

  /**
   * Creates a scope.
   *
   * @param name the name of the scope, which consists of 1 to 32 lower-case letters, digits or
   *     hyphens
   * @param quota the limits of the scope, or {@link ScopeQuota#NONE} for no limits
   * @return the API that is confined to the new scope
   * @throws io.swarm4j.model.InvalidSpecException if the name is invalid
   * @throws io.swarm4j.model.ConflictException if the name is taken, or if a node runs a version
   *     that does not support scopes
   */
  Swarm create(String name, ScopeQuota quota);

  /**
   * Creates a scope asynchronously. See {@link #create} for the details and the possible failures.
   *
   * @param name the name of the scope, which consists of 1 to 32 lower-case letters, digits or
   *     hyphens
   * @param quota the limits of the scope, or {@link ScopeQuota#NONE} for no limits
   * @return a stage that completes with the API that is confined to the new scope
   */
  CompletionStage<Swarm> createAsync(String name, ScopeQuota quota);

  /**
   * Returns the API of an existing scope.
   *
   * <p>An empty name selects the default scope, which holds the objects that belong to no tenant.
   * The returned API then has the operator's rights, but its view and watches cover only the
   * default scope.
   *
   * @param name the name of the scope, or an empty string for the default scope
   * @return the API that is confined to the scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope, or if it is being removed
   */
  Swarm open(String name);

  /**
   * Returns the API of the existing scope that has the given id. Unlike a name, an id never refers
   * to a scope that was created later.
   *
   * @param id the id of the scope
   * @return the API that is confined to the scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope, or if it is being removed
   */
  Swarm open(ScopeId id);

  /**
   * Returns the stored description of a scope, even if the scope is being removed.
   *
   * @param name the name of the scope
   * @return the scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope
   */
  Scope get(String name);

  /** {@return all named scopes, sorted by name, including those that are being removed} */
  List<Scope> list();

  /**
   * Replaces the quota of a scope. Tasks that exceed the new quota keep running.
   *
   * @param name the name of the scope
   * @param quota the new quota
   * @return the updated scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope, or if it is being removed
   */
  Scope update(String name, ScopeQuota quota);

  /**
   * Replaces the quota of a scope asynchronously. See {@link #update} for the details and the
   * possible failures.
   *
   * @param name the name of the scope
   * @param quota the new quota
   * @return a stage that completes with the updated scope
   */
  CompletionStage<Scope> updateAsync(String name, ScopeQuota quota);

  /**
   * Removes a scope and all its objects. The data of the scope's volumes stays on the nodes; use
   * {@link #removeWithData} to delete it.
   *
   * <p>When this method returns, the scope's API rejects all calls. The scope's tasks then stop
   * gracefully, and its name becomes free when they have stopped. To wait for that, call {@code
   * swarm.await(view -> view.scopeNamed(name) == null, timeout)}.
   *
   * @param name the name of the scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope
   */
  void remove(String name);

  /**
   * Removes a scope and all its objects asynchronously. See {@link #remove} for the details and the
   * possible failures.
   *
   * @param name the name of the scope
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String name);

  /**
   * Removes a scope as {@link #remove} does, and also deletes the data of its volumes on all nodes.
   * A node that is down deletes the data when it returns.
   *
   * @param name the name of the scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope
   * @since 0.4.0
   */
  default void removeWithData(String name) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Replaces the policy of a scope, which restricts the ports, images and nodes that the scope may
   * use. The default policy for all scopes is part of the swarm's {@link
   * io.swarm4j.model.ClusterSpec}.
   *
   * @param name the name of the scope
   * @param policy the new policy
   * @return the updated scope
   * @throws io.swarm4j.model.NotFoundException if there is no such scope, or if it is being removed
   * @since 0.4.0
   */
  default Scope setPolicy(String name, ScopePolicy policy) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }
}
