package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.callers.ScopeSeat;
import io.swarm4j.engine.internal.callers.TenantRegistries;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Scope;
import io.swarm4j.store.internal.Actor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gives the Engine API's route handlers access to the swarm of this node. The methods throw
 * Docker's error if the node is not in a swarm, or is not a manager when one is required. The
 * {@code Swarm} that they return sees only one scope, which is the tenant's scope or the default
 * scope.
 *
 * @param seat the node that serves the requests
 * @param strict whether a worker rejects manager-only requests as Docker does, even if it could
 *     forward them to a manager
 * @param engine the node's container engine, which handles requests that do not concern the swarm,
 *     or null if there is none
 * @param containers the index of tasks by container id, or null if there are few enough tasks to
 *     scan
 * @param namesCallers whether every request comes from an authenticated caller with a name
 */
public record Access(
    NodeSeat seat,
    boolean strict,
    @Nullable LocalEngine engine,
    @Nullable PerSwarm<ContainerIndex> containers,
    boolean namesCallers) {

  /**
   * Returns the internal host behind an operator's {@code Swarm}, which has access to all scopes.
   */
  public static Host host(Swarm operator) {
    return ((ScopesApi) operator.scopes()).host();
  }

  /**
   * Returns a {@code Swarm} that sees all scopes. The argument must belong to an operator rather
   * than a tenant, but may be confined to the default scope.
   */
  public static Swarm allScopes(Swarm operator) {
    return SwarmInternals.swarmOn(host(operator));
  }

  /**
   * Returns whether the requests come from callers who are confined to a scope and have no access
   * to the nodes.
   */
  public boolean isTenant() {
    return seat instanceof ScopeSeat;
  }

  /**
   * Returns the object that contacts image registries on behalf of the calling tenant, or null if
   * the caller is an operator or belongs to the default scope.
   */
  public @Nullable TenantRegistries registries() {
    return seat instanceof ScopeSeat tenant ? tenant.registries() : null;
  }

  /** Returns the caller name under which an exec or attach of the current request is recorded. */
  public String actor() {
    return namesCallers ? Actor.current() : "engine api";
  }

  /**
   * Returns the node's swarm, or null if the node is not in a swarm, is locked, or is a worker
   * without access to the swarm's state.
   */
  public @Nullable Swarm joined() {
    Swarm swarm = seat.swarm();
    return swarm == null ? null : confined(swarm);
  }

  /**
   * Restricts an administrator's {@code Swarm}, which sees the objects of all tenants, to the
   * objects that belong to no tenant. Docker commands select objects by name and label, and could
   * otherwise match a tenant's objects. A tenant's {@code Swarm} is returned unchanged.
   */
  private static Swarm confined(Swarm swarm) {
    return swarm.scope().isEmpty() ? swarm.scopes().open(Scope.DEFAULT) : swarm;
  }

  /** Returns the networks of the caller's scope that the node knows locally. */
  public List<Network> networks() {
    return isTenant()
        ? seat.networks()
        : seat.networks().stream().filter(network -> network.scope().isEmpty()).toList();
  }

  /**
   * Returns the swarm for a request that Docker allows only on managers.
   *
   * @throws ApiException 503 if the node has no access to the swarm's state, or is a worker in
   *     strict mode
   */
  public Swarm swarm() {
    Swarm swarm = member();
    if (strict && !seat.isManager()) {
      throw notAManager();
    }
    return swarm;
  }

  /**
   * Returns the swarm for a request that Docker also allows on workers.
   *
   * @throws ApiException 503 if the node has no access to the swarm's state
   */
  public Swarm member() {
    return member(seat);
  }

  /**
   * Returns the part of the swarm that this node knows locally. A worker without access to the
   * swarm's state knows only its own tasks.
   */
  public Swarm local() {
    return local(seat);
  }

  /**
   * Returns the part of the swarm that the given node knows locally. The result shows a single
   * scope, which is the default scope unless the node's API belongs to a tenant.
   */
  static Swarm local(NodeSeat seat) {
    Swarm local = seat.standing() == NodeSeat.Standing.ACTIVE ? seat.local() : null;
    return local == null ? member(seat) : confined(local);
  }

  /** Returns whether the node is a worker without access to the swarm's state. */
  public boolean isWorkerWithoutState() {
    return seat.standing() == NodeSeat.Standing.ACTIVE && seat.swarm() == null;
  }

  /**
   * Returns whether a client's reference equals an object's name exactly, or is a prefix of its id.
   */
  public static boolean matchesReference(String reference, String name, Id id) {
    return reference.equals(name) || id.toString().startsWith(reference);
  }

  /**
   * Returns the {@link Swarm} API of the given node, restricted to one scope. For an operator, that
   * is the default scope.
   *
   * @throws ApiException 503 if the node is locked, is not in a swarm, or is a worker without
   *     access to the swarm's state
   */
  static Swarm member(NodeSeat seat) {
    Swarm swarm = seat.swarm();
    NodeSeat.Standing standing = seat.standing();
    if (standing == NodeSeat.Standing.LOCKED) {
      throw new ApiException(
          503,
          "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker"
              + " swarm unlock\" to unlock it.");
    }
    if (swarm == null && standing == NodeSeat.Standing.ACTIVE) {
      throw notAManager(); // The node is a worker without access to the swarm's state.
    }
    if (swarm == null || standing == NodeSeat.Standing.INACTIVE) {
      throw new ApiException(
          503,
          "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to"
              + " connect this node to swarm and try again.");
    }
    return confined(swarm);
  }

  private static ApiException notAManager() {
    return new ApiException(
        503,
        "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
            + " state. Please run this command on a manager node or promote the current node to a"
            + " manager.");
  }

  /**
   * Returns the newest API version that both this server and the node's container engine support.
   * The engine is queried first if its version is not known.
   */
  public CompletionStage<ApiVersion> newest() {
    return engine == null ? CompletableFuture.completedFuture(ApiVersion.NEWEST) : engine.newest();
  }

  /**
   * Returns the newest API version that both this server and the node's container engine are known
   * to support, without querying the engine.
   */
  public ApiVersion newestKnown() {
    return engine == null ? ApiVersion.NEWEST : engine.newestKnown();
  }

  /** Returns whether the node is not part of any swarm. */
  public boolean isOutsideSwarm() {
    return seat.standing() == NodeSeat.Standing.INACTIVE;
  }

  public boolean isManager() {
    return seat.isManager();
  }

  /**
   * Returns whether a short reference may identify an object of this node's container engine.
   *
   * <p>A reference such as {@code db} can be both the name of an engine object and the id prefix of
   * a swarm object. The engine's object takes precedence, because the user more likely meant a
   * name. This method may query the engine, and then blocks for up to one second.
   */
  public boolean mayReferToEngineObject(String kind, String reference) {
    return engine != null
        && reference.matches("[0-9a-zA-Z]{1,11}")
        && engine.mayHave(kind, reference);
  }
}
