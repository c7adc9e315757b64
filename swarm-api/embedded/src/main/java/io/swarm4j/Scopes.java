package io.swarm4j;

import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The scopes of a swarm, one for each tenant. Thread-safe.
 *
 * <p>The {@link Swarm} of a scope has the usual API, confined: it lists, finds, watches and changes
 * only what belongs to the scope. Nodes and the swarm's settings are closed to it. Once the scope
 * is removed, its calls fail with a {@link io.swarm4j.model.NotFoundException}, also if another
 * scope takes the name. It needs no closing.
 */
public interface Scopes {

  /**
   * Creates a scope, and returns its API.
   *
   * @param name 1 to 32 lower-case letters, digits or {@code -}
   * @throws io.swarm4j.model.ConflictException if the name is taken, or a node has a version
   *     without scopes
   */
  Swarm create(String name, ScopeQuota quota);

  /** Asynchronous version of {@link #create}. */
  CompletionStage<Swarm> createAsync(String name, ScopeQuota quota);

  /**
   * The API of a scope that exists.
   *
   * @param name empty for the default scope: the operator's API, with a view and watches that leave
   *     out what tenants have
   * @throws io.swarm4j.model.NotFoundException if there is none
   */
  Swarm open(String name);

  /** The same by id, which never means a later scope of the same name. */
  Swarm open(ScopeId id);

  /**
   * One scope, also while it is being removed.
   *
   * @throws io.swarm4j.model.NotFoundException if there is none
   */
  Scope get(String name);

  /** All scopes by name, those that are being removed included. */
  List<Scope> list();

  /** Replaces the quota of a scope. What exceeds the new one keeps running. */
  Scope update(String name, ScopeQuota quota);

  /** Asynchronous version of {@link #update}. */
  CompletionStage<Scope> updateAsync(String name, ScopeQuota quota);

  /**
   * Removes a scope with everything that it has. It is closed when this returns. Its tasks then
   * stop as usual, and its name is free once they have: {@code swarm.await(view ->
   * view.scopeNamed(name) == null, limit)}. The data of its volumes stays on the nodes.
   */
  void remove(String name);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<Void> removeAsync(String name);

  /**
   * The same as {@link #remove}, and all nodes delete the data of its volumes; one that is down
   * does so when it returns.
   */
  default void removeWithData(String name) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /** Replaces the policy of a scope; that of all scopes is part of the swarm's spec. */
  default Scope setPolicy(String name, ScopePolicy policy) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }
}
