package io.swarm4j.engine.internal.proxy;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiVersion;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.attachments.ConnectRoutes;
import io.swarm4j.engine.internal.attachments.StandaloneContainerRoutes;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Peer;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.routes.ExecSessions;
import io.swarm4j.engine.internal.routes.NetworkRoutes;
import io.swarm4j.model.Network;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.BuiltInNetworks;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests are proxied to the node's container engine. A request is proxied unless it
 * concerns the swarm or a container on another node, or its response needs data from the swarm.
 */
public final class EngineProxyRouter implements Outlet {
  /**
   * The collections for which this server merges the swarm's entries with those of the container
   * engine.
   */
  private static final Set<String> MERGED_COLLECTIONS = Set.of("events", "networks");

  private static final List<String> CONTAINERS = List.of("containers", "json");

  /** The path segments after {@code /containers} that name an operation rather than a container. */
  private static final Set<String> CONTAINER_OPERATIONS = Set.of("create", "prune");

  /** The first path segments of the requests that are never proxied. */
  private static final Set<String> OWN =
      Set.of(
          "_ping",
          "version",
          "info",
          "swarm",
          "nodes",
          "services",
          "tasks",
          "secrets",
          "configs",
          "dashboard",
          "swarm4j",
          "metrics",
          "healthz",
          "readyz");

  private final Access access;
  private final LocalEngine engine;
  private final OriginGuard originGuard;
  private final ExecSessions sessions;

  public EngineProxyRouter(
      Access access, LocalEngine engine, OriginGuard originGuard, ExecSessions sessions) {
    this.access = access;
    this.engine = engine;
    this.originGuard = originGuard;
    this.sessions = sessions;
  }

  @Override
  public @Nullable Peer of(Request head) {
    try {
      originGuard.check(head);
      engine.checkVersions();
      Request plain = ApiVersion.of(head) == null ? head : head.withoutFirstSegment();
      return plain.segments().isEmpty() || isOurs(plain) ? null : engine.peer();
    } catch (SwarmException refused) {
      // Does not forward the rejected request to the engine. This node handles it instead, and
      // responds with the error.
      return null;
    }
  }

  @Override
  public String target(String asked) {
    return engine.target(asked);
  }

  private boolean isOurs(Request request) {
    List<String> path = request.segments();
    String first = path.get(0);
    if (OWN.contains(first) || (path.equals(CONTAINERS) && hasSwarmFilter(request))) {
      return true;
    } else if (describesContainers(path, request) && NetworkNames.of(access).areNeeded()) {
      return true;
    } else if (first.equals("volumes") && concernsClaims(path, request)) {
      return true;
    } else if (first.equals("containers") && path.size() == 3 && path.get(2).equals("archive")) {
      // The files of a task pass the access policy and the audit trail, also on the task's own
      // node.
      return TaskContainers.isElsewhere(access, path.get(1))
          || (TaskContainers.isHere(access, path.get(1))
              && !engine.mayHaveContainerNamed(path.get(1)));
    } else if (access.seat().swarm() == null) {
      return isOfWorker(path, request);
    } else if (first.equals("volumes")) {
      return mayMeanSwarmVolumes(path, request.method());
    } else if (path.size() == 1) {
      return MERGED_COLLECTIONS.contains(first);
    }
    return switch (first) {
      case "networks" -> NetworkRoutes.isOfSwarm(request) && isOurNetwork(request, path.get(1));
      case "distribution" -> access.isManager();
      case "exec" -> sessions.knows(path.get(1));
      case "containers" ->
          path.equals(StandaloneContainerRoutes.CREATE)
              || StandaloneContainerRoutes.isRename(path)
              || (!path.equals(CONTAINERS)
                  && !CONTAINER_OPERATIONS.contains(path.get(1))
                  && TaskContainers.isElsewhere(access, path.get(1)));
      default -> false;
    };
  }

  /**
   * Returns whether this worker node must handle an Engine API request itself instead of passing it
   * to the container engine. That applies to the requests that may involve a swarm network. This
   * check is for nodes that have no access to the swarm's state.
   */
  private boolean isOfWorker(List<String> path, Request request) {
    if (access.seat().standing() != NodeSeat.Standing.ACTIVE) {
      return false;
    }
    return path.equals(StandaloneContainerRoutes.CREATE)
        || StandaloneContainerRoutes.isRename(path)
        || path.equals(List.of("networks", "prune"))
        || (path.get(0).equals("networks") && ConnectRoutes.isConnectOrDisconnect(path))
        || (path.get(0).equals("networks")
            && request.method().equals("GET")
            && (path.size() == 1
                || (NetworkRoutes.isOfSwarm(request)
                    && NetworkRoutes.knownHere(access, path.get(1)) != null)));
  }

  /**
   * Returns whether the swarm must answer a volume request itself, instead of proxying it to the
   * container engine. That is the case if the request lists volumes, or reads or deletes a volume
   * that the swarm tracks. Returns false if this node is not a manager or knows of no leader.
   */
  private boolean mayMeanSwarmVolumes(List<String> path, String method) {
    Swarm swarm = access.joined();
    if (swarm == null || !access.isManager() || access.seat().isLeaderless()) {
      return false;
    } else if (path.size() == 1) {
      return method.equals("GET");
    }
    return path.size() == 2
        && Set.of("GET", "DELETE").contains(method)
        && swarm.knownView().volumes().stream()
            .anyMatch(each -> VolumeCatalog.hasName(each, path.get(1)));
  }

  /** Checks whether a request removes or prunes volumes, or asks which volumes are dangling. */
  private boolean concernsClaims(List<String> path, Request request) {
    return switch (request.method()) {
      case "GET" ->
          path.size() == 1
              && FilterJson.read(request.query().get("filters", "")).containsKey("dangling");
      case "POST" -> path.equals(List.of("volumes", "prune"));
      case "DELETE" -> path.size() == 2 && !access.isOutsideSwarm();
      default -> false;
    };
  }

  private boolean isOurNetwork(Request request, String reference) {
    if (Set.of("create", "prune").contains(reference)) {
      // Handles network creation and pruning here instead of proxying them to the container engine.
      // The requested driver decides whether the swarm or the engine creates a network. Pruning
      // applies to the networks of both.
      return true;
    }
    if (access.seat().isLeaderless()) {
      return NetworkRoutes.knownHere(access, reference) != null;
    }
    try {
      Network found = access.member().networks().get(reference);
      if (!found.name().equals(reference) && access.mayReferToEngineObject("networks", reference)) {
        return false;
      }
      // The swarm and the container engine both have built-in networks, with the same names. A
      // request refers to the swarm's built-in network only if it has the query parameter "scope",
      // which the docker CLI sends in commands about services.
      return !BuiltInNetworks.all().contains(found) || !request.query().get("scope", "").isEmpty();
    } catch (SwarmException unknown) {
      return false;
    }
  }

  /**
   * Returns whether a container list request filters by node, scope or {@code is-task}, which the
   * container engine cannot evaluate.
   */
  private static boolean hasSwarmFilter(Request request) {
    Set<String> filters = FilterJson.read(request.query().get("filters", "")).keySet();
    return filters.contains("node")
        || filters.contains("scope")
        || filters.contains(EngineListing.IS_TASK);
  }

  /**
   * Returns whether the request lists or inspects containers, so that its response contains their
   * networks and ports.
   */
  private static boolean describesContainers(List<String> path, Request request) {
    return request.method().equals("GET")
        && path.getFirst().equals("containers")
        && path.getLast().equals("json")
        && path.size() <= 3;
  }
}
