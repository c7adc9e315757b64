package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.http.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates the error responses for requests that only a container engine can serve. Each message
 * suggests an alternative.
 */
public final class EngineOnlyErrors {
  private static final String IMAGES =
      "nodes obtain the images of services automatically, so use docker service create";

  /** The suggested alternatives, keyed by the first segment of the request path. */
  private static final Map<String, String> REMEDIES =
      Map.ofEntries(
          Map.entry(
              "containers",
              "for the containers of tasks, every node supports ps, inspect, logs, top, stats,"
                  + " exec, attach, cp, stop, kill, restart, wait and rm"),
          Map.entry("images", IMAGES),
          Map.entry("build", IMAGES),
          Map.entry("session", IMAGES),
          Map.entry("grpc", IMAGES),
          Map.entry("commit", IMAGES),
          Map.entry(
              "volumes",
              "volumes are created on the nodes that run a service's tasks, so use docker service"
                  + " create --mount"),
          Map.entry(
              "networks",
              "to attach a service to a network, use docker service update --network-add NETWORK"),
          Map.entry("plugins", "install plugins directly on the nodes that run a Docker Engine"));

  private static final Set<String> NEW = Set.of("create", "start");

  private EngineOnlyErrors() {}

  /**
   * Returns the error for a request that no route matches and that only a container engine could
   * serve.
   *
   * @return the error, or null if a container engine would not serve the path either
   */
  public static @Nullable ApiException refusal(Request request, Access access) {
    List<String> path = request.segments();
    String remedy = path.isEmpty() ? null : REMEDIES.get(path.getFirst());
    if (remedy == null) {
      return null;
    } else if (path.getFirst().equals("containers") && NEW.contains(path.getLast())) {
      remedy = "run the container as a service with docker service create";
    }
    String why =
        access.isTenant()
            ? "tenants cannot use the Docker Engines of the nodes"
            // If this node has a container engine and still cannot serve the request, the container
            // must be on another node.
            : access.engine() != null
                ? "this operation is available only on the Docker Engine of the node that runs the"
                    + " container"
                : "this node has no Docker Engine";
    // Answers a GET request for a single object with 404. A client that looks up a name, as docker
    // inspect does, then goes on to try the next kind of object.
    boolean looksForOne = request.method().equals("GET") && path.size() > 1;
    return new ApiException(looksForOne ? 404 : access.isTenant() ? 403 : 501, why + "; " + remedy);
  }
}
