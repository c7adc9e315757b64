package io.swarm4j.docker.internal.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.Ports;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.model.Ip;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.os.internal.Closeables;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates, inspects, signals and removes containers on one engine, whoever owns them.
 *
 * <p>The methods that call the engine block, and must not run on a loop. They do not retry.
 */
public record EngineContainers(EngineConnection engine) {
  private static final int LAST_LINES = 5;

  /**
   * Creates a container, and returns its id. A container that the engine refuses to connect to one
   * of its networks is removed again.
   *
   * @param endpoints the container's endpoints by the name of the engine's network
   */
  public String create(CreateContainerCmd command, Map<String, ContainerNetwork> endpoints) {
    // Before API 1.44, a container can be created with only one network. Newer engines ignore the
    // requested MAC address for a network that is connected after the creation.
    Map<String, ContainerNetwork> initial = new LinkedHashMap<>();
    Map<String, ContainerNetwork> later = new LinkedHashMap<>();
    // Endpoints in the request would replace the default bridge.
    boolean onBridge =
        "bridge".equals(Objects.requireNonNull(command.getHostConfig()).getNetworkMode())
            && !endpoints.containsKey("bridge");
    endpoints.forEach((network, endpoint) ->
        (!onBridge && (initial.isEmpty() || engine.supportsApi(1, 44)) ? initial : later)
            .put(network, endpoint));
    String id = engine.create(command, initial);
    try {
      later.forEach((network, endpoint) -> connect(id, network, endpoint));
    } catch (RuntimeException failure) {
      if (!EngineFailures.isOutage(failure)) {
        Closeables.quietly(() -> remove(id)); // If this fails, the owner finds the container later.
      }
      throw failure;
    }
    return id;
  }

  private void connect(String id, String network, ContainerNetwork endpoint) {
    engine
        .calls()
        .connectToNetworkCmd()
        .withContainerId(id)
        .withNetworkId(network)
        .withContainerNetwork(endpoint)
        .exec();
  }

  public void start(String id) {
    engine.calls().startContainerCmd(id).exec();
  }

  ProcessTable processes(String id, List<String> options) {
    var answer = engine.calls().topContainerCmd(id).withPsArgs(String.join(" ", options)).exec();
    return new ProcessTable(
        List.of(answer.getTitles()), Arrays.stream(answer.getProcesses()).map(List::of).toList());
  }

  public InspectContainerResponse inspect(String id) {
    return engine.calls().inspectContainerCmd(id).exec();
  }

  /** Returns the id of the container whose network a container uses, or null if it has its own. */
  public static @Nullable String sharedNetwork(InspectContainerResponse found) {
    String mode = String.valueOf(found.getHostConfig().getNetworkMode());
    return mode.startsWith("container:") ? mode.substring("container:".length()) : null;
  }

  /**
   * Returns the container whose network a container uses, which is normally that container itself.
   */
  public InspectContainerResponse networkOwner(InspectContainerResponse found) {
    String owner = sharedNetwork(found);
    try {
      return owner == null ? found : inspect(owner);
    } catch (NotFoundException removed) {
      return found;
    }
  }

  /**
   * Returns the address at which the engine's host reaches a container, or null if the container
   * has none.
   */
  public @Nullable Ip address(InspectContainerResponse found) {
    if ("host".equals(found.getHostConfig().getNetworkMode())) {
      return Ip.v4(127, 0, 0, 1);
    }
    return found.getNetworkSettings().getNetworks().entrySet().stream()
        .filter(each -> !Macvlan.isEngineNetwork(each.getKey()))
        .map(each -> each.getValue().getIpAddress())
        .filter(text -> text != null && !text.isEmpty())
        .map(Ip::parse)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns whether a container uses the host's ports or a fixed IP address. No other container can
   * use these resources until the engine has released them.
   */
  public static boolean isExclusive(InspectContainerResponse found) {
    Ports bound = found.getHostConfig().getPortBindings();
    return "host".equals(found.getHostConfig().getNetworkMode())
        || (bound != null && !bound.getBindings().isEmpty())
        || found.getNetworkSettings().getNetworks().values().stream()
            .map(ContainerNetwork::getIpamConfig)
            .anyMatch(chosen -> chosen != null && chosen.getIpv4Address() != null);
  }

  /**
   * Returns whether the container is running or paused, so that it may still write output and exit.
   */
  public static boolean runs(InspectContainerResponse found) {
    return Boolean.TRUE.equals(found.getState().getRunning());
  }

  public boolean kill(String id, String signal) {
    engine.calls().killContainerCmd(id).withSignal(signal).exec();
    return true;
  }

  /** Returns the last five lines of a container's log, with stdout and stderr interleaved. */
  @SuppressWarnings("JdkObsolete") // Another thread appends to the buffer.
  String logTail(String id) throws InterruptedException {
    StringBuffer words = new StringBuffer();
    EngineStream<Frame> reading =
        new EngineStream<>() {
          @Override
          public void onNext(Frame frame) {
            words.append(new String(frame.getPayload(), StandardCharsets.UTF_8));
          }
        };
    engine
        .calls()
        .logContainerCmd(id)
        .withStdOut(true)
        .withStdErr(true)
        .withTail(LAST_LINES)
        .exec(reading);
    reading.await();
    return words.toString();
  }

  /**
   * Force-removes a container together with its anonymous volumes, and returns whether the
   * container existed.
   */
  public boolean remove(String id) {
    return remove(id, true);
  }

  /** Force-removes a container, and returns whether the container existed. */
  public boolean remove(String id, boolean withVolumes) {
    try {
      engine.calls().removeContainerCmd(id).withForce(true).withRemoveVolumes(withVolumes).exec();
      return true;
    } catch (RuntimeException failure) {
      if (EngineFailures.isNotFound(failure)) {
        return false;
      }
      throw failure;
    }
  }

  /**
   * Force-removes a container that the engine may be removing by itself, and waits until its name
   * is free.
   */
  public void removeAndWait(String name) {
    try {
      remove(name);
    } catch (ConflictException inProgress) {
      awaitRemoval(name);
    }
  }

  /** Waits until the engine has removed a container. */
  public void awaitRemoval(String name) {
    engine.post(
        "/containers/" + name + "/wait?condition=removed", JsonNodeFactory.instance.objectNode());
  }
}
