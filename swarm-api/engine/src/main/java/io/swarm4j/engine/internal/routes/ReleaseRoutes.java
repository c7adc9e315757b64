package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.TrafficShares;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the HTTP endpoints from which reverse proxies such as Traefik learn how to split requests
 * between a service's stable tasks and its canary tasks. For each of the two groups, the response
 * has a host name and a traffic weight. A proxy that reuses connections must do this split itself,
 * because the swarm balances connections and not requests.
 */
public final class ReleaseRoutes {
  private static final int WHOLE = 100;
  private static final String TRAEFIK_PORT = "traefik\\.http\\.services\\..+\\.server\\.port";

  private final Access access;

  public ReleaseRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/swarm4j/releases", READ, _ -> Answers.json(releases()))
        .get("/swarm4j/releases/traefik", READ, _ -> Answers.json(traefik()));
  }

  /**
   * Returns the part of the swarm's state whose services the caller may list. A tenant sees only
   * its own scope. A caller of the default scope sees all scopes, because reverse proxies run in
   * the default scope and serve all tenants.
   */
  private View view() {
    return isOfNamedScope() ? access.swarm().view() : Confinement.whole(access.swarm().view());
  }

  private boolean isOfNamedScope() {
    return !access.swarm().scope().isEmpty();
  }

  private static List<Service> services(View view) {
    return view.services().stream()
        .filter(service -> !service.isRemoved() && !service.spec().mode().isJob())
        .filter(service -> !GuestServices.isGuest(service.spec()))
        .sorted(Comparator.comparing(Service::qualifiedName))
        .toList();
  }

  /**
   * Returns the percentage of traffic for the stable and the canary release of a service, keyed by
   * host name. A release without traffic is omitted.
   */
  private Map<String, Integer> weights(View view, Service service) {
    List<Task> serving =
        service.canarySlots().isEmpty()
            ? List.of()
            : view.tasksOf(service.id()).stream()
                .filter(task -> task.isDesiredAlive() && task.status().isReady())
                .toList();
    int share = TrafficShares.ofCanaries(service, serving);
    String name =
        service.scope().isEmpty() || isOfNamedScope()
            ? service.name()
            : service.name() + "." + service.scope() + ".scopes";
    Map<String, Integer> weights = new LinkedHashMap<>();
    weights.put("stable." + name, WHOLE - share);
    weights.put("next." + name, share);
    weights.values().remove(0);
    return weights;
  }

  private ObjectNode releases() {
    View view = view();
    ObjectNode all = Json.object();
    for (Service service : services(view)) {
      ObjectNode own = all.putObject(service.qualifiedName());
      weights(view, service).forEach((name, weight) -> own.put(name, weight));
    }
    return all;
  }

  /**
   * Returns a dynamic configuration for Traefik's HTTP provider. It defines only services and no
   * routers, because tenants must not control which requests reach their services.
   */
  private ObjectNode traefik() {
    View view = view();
    ObjectNode services = Json.object();
    for (Service service : services(view)) {
      int port = port(service.stable().spec());
      if (port > 0) {
        String name = service.name() + (service.scope().isEmpty() ? "" : "." + service.scope());
        ArrayNode servers = services.putObject(name).putObject("loadBalancer").putArray("servers");
        weights(view, service)
            .forEach((host, weight) ->
                servers
                    .addObject()
                    .put("url", "http://" + host + ":" + port)
                    .put("weight", weight));
      }
    }
    ObjectNode configuration = Json.object();
    if (!services.isEmpty()) { // Traefik rejects an empty section.
      configuration.putObject("http").set("services", services);
    }
    return configuration;
  }

  /**
   * Returns the port in the service's {@code traefik.http.services.NAME.loadbalancer.server.port}
   * label, or 0 if there is no valid label.
   */
  private static int port(ServiceSpec spec) {
    return spec.labels().entrySet().stream()
        .filter(label -> label.getKey().matches(TRAEFIK_PORT))
        .filter(label -> label.getValue().matches("[0-9]{1,5}"))
        .mapToInt(label -> Integer.parseInt(label.getValue()))
        .filter(port -> port <= 65535)
        .findFirst()
        .orElse(0);
  }
}
