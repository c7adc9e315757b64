package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.callers.ScopeSeat;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.api.ScopesApi;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Scope;
import io.swarm4j.store.Actor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gives routes the swarm of their node, or refuses with Docker's error if it is no manager or no
 * member. That swarm is confined to one scope: a tenant's, or else the default scope.
 *
 * @param seat the node that is asked
 * @param strict whether a node that is not a manager refuses, as Docker does, what it could have a
 *     manager do
 * @param engine the node's container engine, which answers what is not the swarm's; null if there
 *     is none
 * @param containers finds the containers of tasks by their ids; null where they are few enough to
 *     be searched
 * @param namesCallers whether each request comes from a caller with a name
 */
public record Access(
    NodeSeat seat,
    boolean strict,
    @Nullable LocalEngine engine,
    @Nullable PerSwarm<ContainerIndex> containers,
    boolean namesCallers) {

  /** The host that reaches all scopes, behind any API of the operator. */
  public static Host host(Swarm operator) {
    return ((ScopesApi) operator.scopes()).host();
  }

  /** The API whose view has all scopes, for any API of the operator. */
  @SuppressWarnings("deprecation") // deprecated for users only
  public static Swarm allScopes(Swarm operator) {
    return Swarm.on(host(operator));
  }

  /** Whether it serves callers to whom the nodes are closed. */
  public boolean isTenant() {
    return seat instanceof ScopeSeat;
  }

  /** On whose behalf the current request reaches into a task. */
  public String actor() {
    return namesCallers ? Actor.current() : "engine api";
  }

  /** The swarm; null where {@link #member} would refuse. */
  public @Nullable Swarm joined() {
    Swarm swarm = seat.swarm();
    return swarm == null ? null : confined(swarm);
  }

  /** An operator's commands go by names and labels, and must not take what tenants have. */
  private static Swarm confined(Swarm swarm) {
    return swarm.scope().isEmpty() ? swarm.scopes().open(Scope.DEFAULT) : swarm;
  }

  /** The networks of its scope that the node knows by itself. */
  public List<Network> networks() {
    return isTenant()
        ? seat.networks()
        : seat.networks().stream().filter(network -> network.scope().isEmpty()).toList();
  }

  /** The swarm, for what managers do. */
  public Swarm swarm() {
    Swarm swarm = member();
    if (strict && !seat.isManager()) {
      throw workersCanNot();
    }
    return swarm;
  }

  /** The swarm, for what every member does. */
  public Swarm member() {
    return member(seat);
  }

  /** The swarm as far as this node knows it by itself: on a worker, its own tasks. */
  public Swarm local() {
    return local(seat);
  }

  /** The same for a node. */
  static Swarm local(NodeSeat seat) {
    Swarm local = seat.standing() == NodeSeat.Standing.ACTIVE ? seat.local() : null;
    return local == null ? member(seat) : confined(local);
  }

  /** Whether the node is a worker that has no way to the swarm's state. */
  public boolean isCutOff() {
    return seat.standing() == NodeSeat.Standing.ACTIVE && seat.swarm() == null;
  }

  /** Whether a reference is a name as it is written, or the beginning of an id. */
  public static boolean isMeant(String reference, String name, Id id) {
    return reference.equals(name) || id.toString().startsWith(reference);
  }

  /** The swarm of a node. */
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
      throw workersCanNot(); // a worker that has no way to the state
    }
    if (swarm == null || standing == NodeSeat.Standing.INACTIVE) {
      throw new ApiException(
          503,
          "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to"
              + " connect this node to swarm and try again.");
    }
    return confined(swarm);
  }

  private static ApiException workersCanNot() {
    return new ApiException(
        503,
        "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
            + " state. Please run this command on a manager node or promote the current node to a"
            + " manager.");
  }

  /** The newest version of the Engine API that all who answer know, once they have been asked. */
  public CompletionStage<ApiVersion> newest() {
    return engine == null ? CompletableFuture.completedFuture(ApiVersion.NEWEST) : engine.newest();
  }

  /** The same, as far as it is known by now. */
  public ApiVersion newestHeard() {
    return engine == null ? ApiVersion.NEWEST : engine.newestHeard();
  }

  /** Whether the node is in no swarm, and therefore has none of its objects. */
  public boolean isAlone() {
    return seat.standing() == NodeSeat.Standing.INACTIVE;
  }

  public boolean isManager() {
    return seat.isManager();
  }

  /**
   * Whether the few characters with which an id of the swarm begins may mean something of the
   * node's engine, which comes first: {@code db} is a name more often than the beginning of an id.
   * Asks the engine then, and blocks for a second at most.
   */
  public boolean mayMeanEngines(String kind, String reference) {
    return engine != null
        && reference.matches("[0-9a-zA-Z]{1,11}")
        && engine.mayHave(kind, reference);
  }
}
