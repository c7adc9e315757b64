package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiVersion;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Product;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.ClusterJson;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Failures;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;

/** Serves {@code /_ping}, {@code /version} and {@code /info}. */
public final class SystemRoutes {
  private static final String TWO_MANAGERS =
      "WARNING: Running Swarm in a two-manager configuration. This configuration provides\n"
          + "         no fault tolerance, and poses a high risk to lose control over the cluster.\n"
          + "         Run one manager, or three.";

  private final Access access;

  public SystemRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/_ping", READ, this::ping)
        .addAsync("HEAD", "/_ping", READ, call -> CompletableFuture.completedFuture(ping(call)))
        .addAsync("GET", "/version", READ, this::version)
        .addAsync("GET", "/info", READ, this::info)
        // Only a container engine has plugins.
        .get("/plugins", READ, _ -> Answers.json(Json.array()))
        .addAsync("POST", "/auth", READ, new LoginRoute(access)::answer);
  }

  private Response ping(Call call) {
    return Response.of(200, "text/plain; charset=utf-8", new byte[] {'O', 'K'})
        .withHeader("Builder-Version", "2")
        .withHeader("Cache-Control", "no-cache, no-store, must-revalidate")
        .withHeader("Pragma", "no-cache")
        .withHeader("Swarm", standing());
  }

  private String standing() {
    String state = access.seat().standing().name().toLowerCase(Locale.ROOT);
    return state.equals("active") ? "active/" + (access.isManager() ? "manager" : "worker") : state;
  }

  private CompletionStage<Response> version(Call call) {
    return withEngine(
        "/version",
        version(),
        (ours, theirs) -> {
          for (String field : List.of("ApiVersion", "MinAPIVersion")) {
            theirs.set(field, ours.get(field));
          }
          return Json.append(theirs, "Components", ours.get("Components"));
        });
  }

  /**
   * Merges this server's response with the response of the node's container engine. If the engine's
   * request fails, this server's response is returned with a warning.
   */
  private CompletionStage<Response> withEngine(
      String target, ObjectNode ours, BinaryOperator<ObjectNode> join) {
    LocalEngine engine = access.engine();
    if (engine == null) {
      return CompletableFuture.completedFuture(Answers.json(ours));
    }
    return engine
        .read(target)
        .thenApply(theirs -> join.apply(ours, theirs))
        .exceptionally(silent ->
            Json.append(
                ours,
                "Warnings",
                Json.array().add("WARNING: " + Failures.cause(silent).getMessage())))
        .thenApply(Answers::json);
  }

  private ObjectNode version() {
    ObjectNode node = Json.object();
    node.putObject("Platform").put("Name", Product.NAME);
    ArrayNode components = node.putArray("Components");
    String name = access.engine() == null ? "Engine" : Product.NAME;
    ObjectNode engine = components.addObject().put("Name", name).put("Version", Product.VERSION);
    ObjectNode details = engine.putObject("Details");
    for (ObjectNode target : List.of(node, details)) {
      target
          .put("ApiVersion", access.newestKnown().toString())
          .put("MinAPIVersion", ApiVersion.OLDEST.toString())
          .put("Os", description().platform().os())
          .put("Arch", description().platform().architecture())
          .put("GoVersion", "") // Clients expect this field to be present.
          .put("KernelVersion", System.getProperty("os.version", ""));
    }
    node.put("Version", Product.VERSION).put("Experimental", false);
    return node;
  }

  /**
   * Returns the description of this node, which includes its platform. A tenant's client is not
   * tied to a node, so it gets the description of an arbitrary node that the tenant can see.
   */
  private NodeDescription description() {
    Node self =
        access.isTenant()
            ? access.swarm().knownView().nodes().stream().findFirst().orElse(null)
            : access.seat().self();
    return self == null ? NodeDescription.UNKNOWN : self.description();
  }

  private CompletionStage<Response> info(Call call) {
    return withEngine(
        "/info",
        info(call.version()),
        (ours, theirs) -> {
          for (String field : List.of("Swarm", "Name")) {
            theirs.set(field, ours.get(field));
          }
          return Json.append(theirs, "Warnings", ours.get("Warnings"));
        });
  }

  private ObjectNode info(ApiVersion version) {
    NodeDescription self = description();
    ObjectNode node = Json.object().put("ID", access.seat().hostname());
    putTasks(node);
    node.put("Images", 0).put("Driver", "none");
    ObjectNode plugins = node.putObject("Plugins");
    for (String kind : List.of("Volume", "Network", "Log")) {
      ArrayNode names = plugins.putArray(kind);
      self.plugins().stream()
          .filter(plugin -> plugin.type().equals(kind))
          .forEach(plugin -> names.add(plugin.name()));
    }
    for (String present :
        List.of(
            "MemoryLimit",
            "SwapLimit",
            "CpuCfsPeriod",
            "CpuCfsQuota",
            "CPUShares",
            "CPUSet",
            "PidsLimit",
            "IPv4Forwarding",
            "OomKillDisable",
            "BridgeNfIptables",
            "BridgeNfIp6tables")) {
      node.put(present, true);
    }
    if (version.hasRemovalsOf(52)) {
      node.remove(List.of("BridgeNfIptables", "BridgeNfIp6tables"));
    }
    node.put("LoggingDriver", "json-file")
        .put("CgroupDriver", "none")
        .put("KernelVersion", System.getProperty("os.version", ""))
        .put("OperatingSystem", System.getProperty("os.name", ""))
        .put("OSType", self.platform().os().isEmpty() ? "linux" : self.platform().os())
        .put("Architecture", self.platform().machine())
        .put("NCPU", self.resources().nanoCpus() / 1_000_000_000L)
        .put("MemTotal", self.resources().memoryBytes())
        .put("DockerRootDir", "")
        .put("Name", access.seat().hostname())
        .put("ExperimentalBuild", false)
        .put("Debug", false)
        .put("ServerVersion", Product.VERSION);
    ArrayNode labels = node.putArray("Labels");
    self.engineLabels().forEach((key, value) -> labels.add(key + "=" + value));
    node.put("SystemTime", Json.time(access.seat().time().now()));
    ObjectNode swarm = swarm();
    node.set("Swarm", swarm);
    node.set("Warnings", swarm.has("Warnings") ? swarm.get("Warnings") : Json.array());
    return node;
  }

  private void putTasks(ObjectNode target) {
    Swarm swarm = access.seat().local();
    Node self = access.seat().self();
    long running = 0;
    long stopped = 0;
    if (swarm != null && self != null) {
      for (Task task : swarm.view().tasksOn(self.id())) {
        running += task.state() == TaskState.RUNNING ? 1 : 0;
        stopped += task.state().isTerminal() ? 1 : 0;
      }
    }
    target
        .put("Containers", running + stopped)
        .put("ContainersRunning", running)
        .put("ContainersPaused", 0)
        .put("ContainersStopped", stopped);
  }

  private ObjectNode swarm() {
    Swarm swarm = access.seat().swarm();
    boolean leaderless = access.seat().isLeaderless();
    Node self = access.seat().self();
    boolean removed = swarm == null && self != null && self.status().state() == Node.NodeState.DOWN;
    ObjectNode node =
        Json.object()
            .put("NodeID", access.seat().nodeId())
            .put("NodeAddr", self == null ? "" : self.status().address())
            .put("LocalNodeState", access.seat().standing().name().toLowerCase(Locale.ROOT))
            .put("ControlAvailable", access.isManager())
            .put("Error", leaderless || removed ? String.join("; ", access.seat().troubles()) : "");
    if (swarm == null || self == null || leaderless) {
      List<String> known = access.seat().managers();
      return known.isEmpty()
          ? node.putNull("RemoteManagers")
          : node.set(
              "RemoteManagers",
              Json.list(known, each -> Json.object().put("NodeID", "").put("Addr", each)));
    }
    View view = swarm.view();
    ArrayNode managers = node.putArray("RemoteManagers");
    for (Node each : view.nodes()) {
      if (each.manager() != null) {
        managers
            .addObject()
            .put("NodeID", each.id().toString())
            .put("Addr", each.manager().address());
      }
    }
    if (access.isManager()) {
      node.put("Nodes", view.nodes().size()).put("Managers", managers.size());
      node.set("Cluster", ClusterJson.write(view.cluster()));
      if (managers.size() == 2) {
        node.putArray("Warnings").add(TWO_MANAGERS);
      }
    }
    return node;
  }
}
