package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.ContainerHostName;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the engine's networks for the tasks of one runtime, and removes each network with its
 * last container. A network is named after the id of the swarm's network, so the nodes of a swarm
 * share it, and other swarms and scopes do not.
 *
 * <p>The engine would remove a network whose containers have not started yet. The instances in this
 * JVM therefore consult each other before a removal. This class is thread-safe, and its methods
 * block.
 */
public final class SharedNetworks implements AutoCloseable {
  /** The label of these networks. Its value is the owner of the runtime that has created one. */
  static final String LABEL = "io.swarm4j.network";

  /** This prefix sorts after the names of default bridges, which thus keep the default route. */
  private static final String PREFIX = "swarm-";

  private static final Logger LOG = LoggerFactory.getLogger(SharedNetworks.class);
  private static final int CONFLICT = 409;
  private static final Set<SharedNetworks> OPEN = ConcurrentHashMap.newKeySet();
  private static final List<Object> LOCKS = Stream.generate(Object::new).limit(64).toList();

  private final ContainerTools tools;
  private final EngineConnection engine;
  private final String owner;
  private final Map<String, String> labels;
  private final Map<TaskId, Set<String>> used = new ConcurrentHashMap<>();

  /**
   * Creates an instance, which must be closed.
   *
   * @param labels further labels for new networks
   */
  public SharedNetworks(ContainerTools tools, String owner, Map<String, String> labels) {
    this.tools = tools;
    this.engine = tools.engine();
    this.owner = owner;
    this.labels = new TreeMap<>(labels);
    this.labels.put(LABEL, owner);
    OPEN.add(this);
  }

  /**
   * Returns a task's endpoint on a network of the swarm, and creates the engine's network if
   * necessary.
   *
   * @param besideBridge whether the container is also on the engine's default bridge
   * @throws TaskFailure if the engine refuses to create the network
   */
  NetworkEndpoint endpoint(
      TaskContext task, Network network, Attachment attachment, boolean besideBridge) {
    NetworkSpec spec = NamedNetworks.specOf(network);
    String name = NamedNetworks.external(spec, engine);
    if (name == null) {
      name = name(network.name(), network.id() + NamedNetworks.version(spec));
      use(
          task.task().id(),
          name,
          spec.withInternal(spec.internal() && !besideBridge),
          besideBridge);
    }
    boolean chosen = task.service().task().container().hostname() != null;
    List<String> hostname = new ArrayList<>(List.of(ContainerHostName.of(task.hostname(), chosen)));
    if (ComposeProject.includes(task.service())) {
      NamedNetworks.nameInCompose(task).ifPresent(hostname::add);
    }
    boolean isFirst =
        !besideBridge && NamedNetworks.withNames(task).keySet().iterator().next().equals(network);
    return NamedNetworks.endpoint(
        task, network, name, NamedNetworks.aliases(task, attachment, network, hostname), isFirst);
  }

  /**
   * Returns the engine's network for the tasks of a scope that have no network, and creates it if
   * necessary.
   *
   * @param group the id of the scope, or of the swarm for the default scope
   */
  String unattached(TaskId task, String group) {
    String name = name("unattached", group);
    use(task, name, NetworkSpec.overlay("unattached"), false);
    return name;
  }

  private static String name(String readable, String id) {
    return NamedNetworks.shortened(PREFIX + readable.replaceAll("[^\\w-]", "_") + "-" + id);
  }

  private void use(TaskId task, String name, NetworkSpec spec, boolean besideBridge) {
    synchronized (lockOf(name)) {
      used.computeIfAbsent(task, _ -> ConcurrentHashMap.newKeySet()).add(name);
      if (find(name).isPresent()) {
        return;
      }
      EngineConnection.Answer answer =
          engine.isPodman() && spec.engine() == null
              ? engine.post(
                  "/libpod/networks/create", forPodman(name, spec.internal(), besideBridge))
              : engine.post("/networks/create", NamedNetworks.request(name, spec, labels));
      if (answer.status() >= 300 && (answer.status() != CONFLICT || find(name).isEmpty())) {
        throw EngineFailures.startFailed(
            "the engine cannot create the network "
                + spec.name()
                + " ("
                + answer.json().path("message").asText()
                + (spec.engine() == null
                    ? "); remove unused networks with docker network prune, or enlarge default-address-pools in the engine's daemon.json"
                    : "); correct the network's ipam or driver_opts"));
      }
    }
  }

  /**
   * Returns a request for Podman's own API, because its Docker API ignores the option on routes.
   */
  private ObjectNode forPodman(String name, boolean internal, boolean besideBridge) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    // Podman's own names for bridges are the same on every host, so they prove no route.
    String bridge = "sw" + HexFormat.of().toHexDigits(Chance.secure().nextLong()).substring(4);
    request.put("name", name).put("driver", "bridge").put("network_interface", bridge);
    request.put("internal", internal).put("dns_enabled", true);
    labels.forEach(request.putObject("labels")::put);
    request
        .putObject("options")
        .put("isolate", "true")
        .put("no_default_route", Boolean.toString(besideBridge));
    return request;
  }

  private Optional<JsonNode> find(String name) {
    EngineConnection.Answer answer = engine.get("/networks/" + name, Map.of());
    return answer.status() == 200 ? Optional.of(answer.json()) : Optional.empty();
  }

  private static Object lockOf(String name) {
    return LOCKS.get(Math.floorMod(name.hashCode(), LOCKS.size()));
  }

  /** Records the networks of a container from a previous run of the node. */
  void adopted(TaskId task, Set<String> networks) {
    networks.stream()
        .filter(name -> name.startsWith(PREFIX))
        .forEach(name -> used.computeIfAbsent(task, _ -> ConcurrentHashMap.newKeySet()).add(name));
  }

  /** Removes the networks that only this task has used. Its container must be gone. */
  void release(TaskId task) {
    Stream.ofNullable(used.remove(task)).flatMap(Set::stream).forEach(this::removeIfUnused);
  }

  /** Removes the networks that previous runs of the node have created, and that are now unused. */
  void removeAbandoned() {
    engine
        .list("/networks?", "label", LABEL + "=" + owner)
        .forEach(each -> removeIfUnused(each.path("Name").asText()));
  }

  /** Removes a network, unless it is not one of these networks or any container has it. */
  void removeIfUnused(String name) {
    synchronized (lockOf(name)) {
      if (name.startsWith(PREFIX)
          && OPEN.stream().noneMatch(each -> isOnSameEngine(each) && each.uses(name))
          && find(name).filter(found -> found.path("Labels").has(LABEL)).isPresent()
          && engine.list("/containers/json?all=1&", "network", name).isEmpty()) {
        try {
          engine.calls().removeNetworkCmd(name).exec();
        } catch (DockerException usedOrGone) {
          LOG.debug("network={} could not be removed", name, usedOrGone);
        }
      }
    }
  }

  private boolean isOnSameEngine(SharedNetworks other) {
    return other.engine.address().equals(engine.address())
        || other.tools.description().identity().equals(tools.description().identity());
  }

  private boolean uses(String name) {
    return used.values().stream().anyMatch(names -> names.contains(name));
  }

  @Override
  public void close() {
    OPEN.remove(this);
  }
}
