package io.swarm4j.docker.internal.kernel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node to the swarm's macvlan networks. It reports the host's interfaces and the
 * engine's config-only networks to the scheduler, and creates the engine's macvlan networks. This
 * class is thread-safe.
 */
final class HostLan {
  private static final Logger LOG = LoggerFactory.getLogger(HostLan.class);
  private static final Path INTERFACES = Path.of("/proc/thread-self/net/dev");

  /** Matches the interfaces that come and go with containers, and the loopback interface. */
  private static final Pattern NO_PARENT =
      Pattern.compile("lo|veth[0-9a-f]{7,}|br-[0-9a-f]{12}|s4j[bxv][0-9a-f]+");

  private static final int MAX_INTERFACES = 256;
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

  private final EngineConnection engine;
  private volatile Supplier<View> states = () -> View.EMPTY;
  private volatile List<Plugin> interfaces = List.of();

  /** The parent interface of each config-only network, or an empty string if it names none. */
  private volatile Map<String, String> configs = Map.of();

  private List<String> logged = List.of();

  HostLan(EngineConnection engine) {
    this.engine = engine;
  }

  void follow(Supplier<View> newest) {
    states = newest;
  }

  /** Reads the interfaces again. The calling thread must be in the host's network namespace. */
  void readInterfaces() {
    try {
      interfaces =
          Files.readAllLines(INTERFACES, StandardCharsets.ISO_8859_1).stream()
              .filter(line -> line.contains(":"))
              .map(line -> line.substring(0, line.indexOf(':')).strip())
              .filter(name -> !NO_PARENT.matcher(name).matches())
              .limit(MAX_INTERFACES)
              .sorted()
              .map(Macvlan::parentPlugin)
              .toList();
    } catch (IOException unreadable) {
      LOG.debug("the host's interfaces could not be read; the node will retry", unreadable);
    }
  }

  /** Reads the engine's config-only networks again. This method blocks. */
  void readConfigs() {
    Map<String, String> found = new TreeMap<>();
    for (JsonNode network : successful(engine.get("/networks", Map.of()))) {
      if (network.path("ConfigOnly").asBoolean()) {
        found.put(
            network.path("Name").asText(), network.path("Options").path(Macvlan.PARENT).asText(""));
      }
    }
    configs = found;
  }

  /**
   * Adds the interfaces and config-only networks to a description, and logs which networks the node
   * cannot join.
   */
  synchronized NodeDescription complete(NodeDescription description) {
    if (description.plugins().isEmpty()) {
      return description; // An empty list means that the engine's plugins are unknown.
    }
    List<Plugin> plugins = new ArrayList<>(description.plugins());
    plugins.addAll(interfaces);
    configs.forEach((name, parent) -> {
      if (Macvlan.provides(interfaces, Macvlan.parentPlugin(parent))) {
        plugins.add(Macvlan.configPlugin(name));
      }
    });
    List<String> lacks =
        states.get().networks().stream()
            .filter(network ->
                network.onLan() && !Macvlan.provides(plugins, Macvlan.access(network.spec())))
            .map(network ->
                "this node gets no tasks of the macvlan network "
                    + network.name()
                    + ", because it lacks "
                    + Macvlan.describe(Macvlan.access(network.spec())))
            .toList();
    lacks.stream().filter(each -> !logged.contains(each)).forEach(LOG::warn);
    logged = lacks;
    return description.withPlugins(plugins);
  }

  /** Returns the LAN networks of a task. A task of a named scope has none. */
  List<Network> networksOf(TaskContext task) {
    return LanNetworks.of(states.get(), task.task().scope(), task.service());
  }

  /**
   * Creates the engine's network for a network on the LAN, unless it exists. This method blocks.
   *
   * @throws DockerException if the engine rejects the request
   */
  void provide(Network network) {
    String name = Macvlan.engineNetwork(network.id());
    if (engine.get("/networks/" + name, Map.of()).status() == 200) {
      return;
    }
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("Name", name)
            .put("Driver", Macvlan.DRIVER)
            .put("CheckDuplicate", true);
    String config = Macvlan.configFrom(network.spec());
    if (config.isEmpty()) {
      request.put("EnableIPv6", network.spec().ipv6());
      request.putObject("Labels").put(EngineNetworks.LABEL, "network");
      network.spec().options().forEach(request.putObject("Options")::put);
      ArrayNode pools = request.putObject("IPAM").put("Driver", "default").putArray("Config");
      for (IpPool pool : network.pools()) {
        pools
            .addObject()
            .put("Subnet", pool.subnet().first() + "/" + pool.subnet().prefix())
            .put("Gateway", Objects.toString(pool.gateway(), ""));
      }
    } else {
      // The engine accepts no labels beside a config-only network.
      request.putObject("ConfigFrom").put("Network", config);
    }
    successful(engine.post("/networks/create", request));
  }

  /**
   * Gives a started task its IPv4 default route through the LAN. This is needed only beside an
   * overlay with IPv6, which the engine prefers to a LAN without it. This method blocks.
   */
  void routeThroughLan(TaskContext task, long pid) {
    List<Network> networks = networksOf(task);
    if (networks.isEmpty()
        || task.task().attachments().stream().allMatch(each -> each.address().isV4())) {
      return;
    }
    JsonNode network =
        successful(
            engine.get("/networks/" + Macvlan.engineNetwork(networks.getFirst().id()), Map.of()));
    for (JsonNode pool : network.at("/IPAM/Config")) {
      Subnet subnet = Subnet.parse(pool.path("Subnet").asText());
      String gateway = pool.path("Gateway").asText("");
      if (subnet.address().isV4()) {
        setDefaultRoute(task, pid, gateway.isEmpty() ? subnet.first().plus(1).toString() : gateway);
        return;
      }
    }
  }

  /** Only logs a failure, because the task's program may have exited already. */
  private static void setDefaultRoute(TaskContext task, long pid, String gateway) {
    ProcessBuilder command =
        new ProcessBuilder(
            "nsenter",
            "--net=/proc/" + pid + "/ns/net",
            "ip",
            "route",
            "replace",
            "default",
            "via",
            gateway);
    try {
      Subprocess.Result result =
          Subprocess.run(command.redirectErrorStream(true), "", COMMAND_TIMEOUT);
      if (result.exitCode() != 0) {
        throw new IOException(result.output().strip());
      }
    } catch (IOException failure) {
      LOG.warn(
          "the default route of task={} does not lead to the LAN: {}",
          task.name(),
          failure.getMessage());
    }
  }

  private static JsonNode successful(EngineConnection.Answer answer) {
    if (answer.status() / 100 != 2) {
      throw new DockerException(answer.json().toString(), answer.status());
    }
    return answer.json();
  }
}
