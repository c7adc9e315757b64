package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.NetworkJson;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.BuiltInNetworks;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.ipam.PoolUsage;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ServiceIndex;
import io.swarm4j.time.internal.Failures;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves {@code /networks}. */
public final class NetworkRoutes {
  private final Access access;

  public NetworkRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("GET", "/networks", READ, this::list)
        .addAsync("POST", "/networks/create", DEPLOY, this::create)
        .addAsync("POST", "/networks/prune", DEPLOY, JsonStreams.pruning(this::prune))
        .get("/networks/{id}", READ, this::inspect)
        .addAsync("DELETE", "/networks/{id}", DEPLOY, this::remove);
    if (access.engine() == null) {
      routes.post("/networks/{id}/disconnect", DEPLOY, this::disconnect);
    }
  }

  /** Lists the networks of the swarm together with the networks of the node's container engine. */
  private CompletionStage<Response> list(Call call) {
    Filters filters = call.filters("dangling", "driver", "id", "label", "name", "scope", "type");
    filters.allow("type", Set.of("builtin", "custom"));
    Swarm swarm = access.joined();
    List<Network> found =
        access.networks().stream()
            .filter(network -> filters.is("driver", network.spec().driver()))
            .filter(network -> filters.matches("id", network.id().toString()))
            .filter(network -> filters.matches("name", network.name()))
            .filter(network -> filters.labels("label", network.spec().labels()))
            .filter(_ -> filters.is("scope", "swarm"))
            // Every swarm network has the type "custom" rather than "builtin". As in Docker, this
            // includes the ingress network.
            .filter(_ -> filters.is("type", "custom"))
            .filter(network ->
                !filters.has("dangling")
                    || filters.booleanValue("dangling", true) == isDangling(network, swarm))
            .toList();
    LocalEngine engine = access.engine();
    return engine == null
        ? CompletableFuture.completedFuture(Answers.list(found, NetworkJson::write))
        : LocalEngine.orIfUnreachable(engine.list(call), Json.array())
            .thenApply(theirs ->
                Answers.json(
                    withoutSwarmNetworks(theirs).addAll(Json.list(found, NetworkJson::write))));
  }

  /**
   * Filters out the engine's local networks that implement swarm networks on this node, so that no
   * network is listed twice.
   */
  private static ArrayNode withoutSwarmNetworks(ArrayNode theirs) {
    ArrayNode others = Json.array();
    theirs.forEach(each -> {
      if (!each.path("Labels").has(KernelDocker.NETWORK_LABEL)
          && !Macvlan.isEngineNetwork(each.path("Name").asText())) {
        others.add(each);
      }
    });
    return others;
  }

  /** Returns whether no service refers to the network. */
  private static boolean isDangling(Network network, @Nullable Swarm swarm) {
    return swarm == null
        || ServiceIndex.mayUse(swarm.view(), network).stream()
            .filter(service -> !service.isRemoved())
            .flatMap(service -> service.spec().task().networks().stream())
            .noneMatch(wish -> network.equals(NetworkLookup.find(swarm.view(), wish.network())));
  }

  /**
   * Returns whether the request may refer to a swarm network, which is the case if its {@code
   * scope} parameter is absent or {@code swarm}.
   */
  public static boolean isOfSwarm(Request request) {
    return List.of("", "swarm").contains(request.query().get("scope", ""));
  }

  /**
   * Looks up a network among those that the node knows locally, which also works without access to
   * the swarm's state. Returns null if no network matches.
   */
  public static @Nullable Network knownHere(Access access, String reference) {
    return access.networks().stream()
        .filter(each -> NetworkLookup.isMeant(each, reference))
        .findFirst()
        .orElse(null);
  }

  private Response inspect(Call call) {
    String name = call.variable("id");
    if (!isOfSwarm(call.request()) || access.isOutsideSwarm()) {
      throw new ApiException(404, "network " + name + " not found");
    }
    Network known = access.isWorkerWithoutState() ? knownHere(access, name) : null;
    Swarm swarm = known == null ? access.member() : access.local();
    Network network = known == null ? find(swarm, name) : known;
    ObjectNode json = NetworkJson.write(network);
    View view = swarm.view();
    List<Task> tasks =
        ServiceIndex.mayUse(view, network).stream()
            .flatMap(service -> view.tasksOf(service.id()).stream())
            .toList();
    NetworkJson.addPeers(json, network, tasks, view);
    if (call.query().flag("verbose")) {
      NetworkJson.addServices(json, network, swarm.view());
    }
    NetworkJson.addContainers(
        json,
        network,
        tasks.stream().filter(TaskContainers.of(access)::hasContainerHere).toList(),
        view);
    if (call.version().hasAdditionsOf(52) && known == null && access.isManager()) {
      addStatus(json, network, swarm.view());
    }
    return Answers.json(json);
  }

  /**
   * Adds the address usage of each subnet to a network's JSON. As in Docker, the network address,
   * the gateway and the IPv4 broadcast address count as in use.
   */
  private static void addStatus(ObjectNode json, Network network, View view) {
    ObjectNode subnets = json.putObject("Status").putObject("IPAM").putObject("Subnets");
    List<PoolUsage> usage = Holdings.on(view, network).usage(network);
    for (int i = 0; i < usage.size(); i++) {
      IpPool pool = network.pools().get(i);
      int fixed = (pool.subnet().address().isV4() ? 3 : 2) + pool.reserved().size();
      subnets
          .putObject(pool.subnet().toString())
          .put("IPsInUse", fixed + usage.get(i).held())
          .put("DynamicIPsAvailable", Math.max(0, usage.get(i).free()));
    }
  }

  private CompletionStage<Response> create(Call call) {
    LocalEngine engine = access.engine();
    if (engine != null && !NetworkJson.isOfSwarm(call.request().body())) {
      return engine.answer(call);
    }
    Swarm swarm = access.swarm();
    Fields body = call.body();
    NetworkSpec spec = NetworkJson.read(body);
    body.end();
    if (BuiltInNetworks.find(spec.name()) != null) {
      throw new ApiException(409, "network with name " + spec.name() + " already exists");
    }
    return swarm
        .networks()
        .createAsync(spec)
        .thenApply(network ->
            Answers.json(
                201,
                Json.object()
                    .put("Id", network.id().toString())
                    .put(
                        "Warning",
                        Stream.concat(
                                body.warnings().stream(),
                                NetworkSurroundings.macvlanWarning(network).stream())
                            .collect(Collectors.joining("; ")))));
  }

  private CompletionStage<Response> remove(Call call) {
    Swarm swarm = access.swarm();
    return swarm
        .networks()
        .removeAsync(find(swarm, call.variable("id")).id().toString())
        .thenApply(_ -> Answers.noContent());
  }

  private Response disconnect(Call call) {
    if (!namesStoppingTask(call, access)) {
      throw Objects.requireNonNull(EngineOnlyErrors.refusal(call.request(), access));
    }
    find(access.member(), call.variable("id")); // This throws if the network does not exist.
    return Answers.done();
  }

  /**
   * Returns whether a disconnect request names the container of a task that is shutting down.
   * Clients disconnect all containers before they remove a network, and such a task leaves the
   * network automatically.
   */
  public static boolean namesStoppingTask(Call call, Access access) {
    String reference = call.body().text("Container", "");
    TaskContainers containers = TaskContainers.of(access);
    return containers.here().stream()
        .filter(task -> !task.isDesiredAlive())
        .anyMatch(task ->
            reference.equals(containers.name(task)) || reference.equals(TaskContainers.id(task)));
  }

  private static Network find(Swarm swarm, String reference) {
    Network found = swarm.networks().get(reference);
    if (!Access.matchesReference(reference, found.name(), found.id())) {
      throw NotFoundException.of("network", reference);
    }
    return found;
  }

  /**
   * Removes unused networks, first from the node's container engine and then from the swarm. If the
   * engine rejects the request, nothing is removed. If the engine is unreachable, the swarm's
   * networks are still pruned.
   */
  private CompletionStage<Response> prune(Call call) {
    Filters filters = call.filters("label", "label!", "until");
    // Leaves swarm null on a worker node, so that only the container engine's networks are pruned.
    // A worker cannot remove the swarm's networks.
    Swarm swarm = access.isWorkerWithoutState() ? null : access.swarm();
    Instant before = before(filters, access.seat().time().now());
    LocalEngine engine = access.engine();
    CompletionStage<ObjectNode> theirs =
        engine == null
            ? CompletableFuture.completedFuture(Json.object())
            : LocalEngine.orIfUnreachable(engine.read(excludingSwarmNetworks(call)), Json.object());
    return theirs
        .thenCompose(answer ->
            removeUnused(call, swarm, network -> isWanted(network, filters, before))
                .thenApply(ours -> Json.append(answer, "NetworksDeleted", ours)))
        .thenApply(Answers::json);
  }

  /**
   * Adds a {@code label!} filter to a prune request, so that the container engine keeps the local
   * networks that implement swarm networks. The engine would otherwise prune them while their
   * containers are stopped.
   *
   * <p>If the client has set its own {@code label!} filter, the request is left unchanged. The
   * engine keeps only the networks that have all listed labels, so adding a label would expose the
   * networks that the client wanted to keep.
   */
  private static Call excludingSwarmNetworks(Call call) {
    Map<String, Set<String>> filters = FilterJson.read(call.query().get("filters", ""));
    filters.putIfAbsent("label!", Set.of(KernelDocker.NETWORK_LABEL));
    return call.with(call.request().withParameter("filters", FilterJson.write(filters)));
  }

  private static @Nullable Instant before(Filters filters, Instant now) {
    Set<String> until = filters.get("until");
    if (until.size() > 1) {
      throw new ApiException(400, "more than one until filter specified");
    }
    return until.stream().map(text -> Timestamps.parse(text, "until", now)).findAny().orElse(null);
  }

  private static boolean isWanted(Network network, Filters filters, @Nullable Instant before) {
    return !network.spec().ingress()
        && filters.labels("label", network.spec().labels())
        && (filters.get("label!").isEmpty() || !filters.labels("label!", network.spec().labels()))
        && (before == null || network.meta().createdAt().isBefore(before));
  }

  private static CompletionStage<ArrayNode> removeUnused(
      Call call, @Nullable Swarm swarm, Predicate<Network> wanted) {
    CompletionStage<ArrayNode> removed = CompletableFuture.completedFuture(Json.array());
    if (swarm == null) {
      return removed;
    }
    for (Network network : swarm.networks().list()) {
      if (wanted.test(network)) {
        removed =
            removed.thenCompose(
                names -> call.asCaller(() -> removeIfUnused(swarm, network, names)));
      }
    }
    return removed;
  }

  /**
   * Removes a network and adds its name to {@code removed}. A network that is in use is skipped.
   */
  private static CompletionStage<ArrayNode> removeIfUnused(
      Swarm swarm, Network network, ArrayNode removed) {
    return swarm
        .networks()
        .removeAsync(network.id().toString())
        .thenApply(_ -> removed.add(network.name()))
        .exceptionally(failure -> {
          if (Failures.cause(failure) instanceof ConflictException) {
            return removed;
          }
          throw new CompletionException(Failures.cause(failure));
        });
  }
}
