package io.swarm4j.engine.internal.attachments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Ip;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.View;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and uses the placeholder tasks that hold the network addresses of standalone containers.
 * See {@link Guests} for the design.
 */
public record ContainerAttachments(Access access, PerSwarm<StaleAttachmentSweeper> sweep) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerAttachments.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Reserves addresses on swarm networks for a container that a client creates directly on this
   * node's container engine. If the node cannot reach a leader, nothing is reserved. The network
   * names in the request are then treated as local networks of the engine.
   */
  Guests.Place attach(Guests.Guest guest) {
    if (!access.isWorkerWithoutState()) {
      access.member();
    }
    try {
      return access.seat().attach(guest);
    } catch (UnavailableException unreached) {
      if (access.isWorkerWithoutState() || access.seat().isLeaderless()) {
        return new Guests.Place(null, List.of());
      }
      throw unreached;
    }
  }

  /**
   * Converts the endpoint settings of a client's request to a request for an address and aliases on
   * one network.
   */
  static Guests.Wish wish(String network, JsonNode endpoint, String hostname) {
    List<String> aliases = new ArrayList<>(List.of(hostname));
    endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asText()));
    return new Guests.Wish(network, address(endpoint.path("IPAMConfig")), aliases);
  }

  private static @Nullable Ip address(JsonNode wanted) {
    String text = wanted.path("IPv4Address").asText("");
    return text.isEmpty() ? null : Ip.parse(text);
  }

  /**
   * Waits until the placeholder task of a standalone container is running with its addresses, and
   * returns the task.
   *
   * @throws SwarmException if the task fails, or does not start within {@link #TIMEOUT}
   */
  Task awaitAddresses(ServiceId service) {
    sweep.get(); // Start the cleanup of unused attachments if it is not running yet.
    Swarm swarm = access.local();
    boolean inTime = swarm.await(view -> decided(view, service) != null, TIMEOUT);
    Task task = inTime ? decided(swarm.view(), service) : null;
    if (task == null || task.state() != TaskState.RUNNING) {
      throw new SwarmException(
          "the container could not be assigned an address on its networks: "
              + (task == null ? timeoutMessage(swarm.view(), service) : task.status().err()));
    }
    return task;
  }

  private static String timeoutMessage(View view, ServiceId service) {
    String why =
        view.tasksOf(service).stream().map(task -> task.status().err()).findFirst().orElse("");
    return "the swarm did not complete the network attachment within "
        + TIMEOUT.toSeconds()
        + " s"
        + (why.isEmpty() ? "" : ": " + why);
  }

  private static @Nullable Task decided(View view, ServiceId service) {
    return view.tasksOf(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING || task.state().isTerminal())
        .findFirst()
        .orElse(null);
  }

  /**
   * Stores a standalone container's name and id in the placeholder service that holds the
   * container's swarm network addresses.
   *
   * @param container the container engine's inspect response for the container
   */
  void identify(ServiceId service, ObjectNode container) {
    access
        .seat()
        .identify(new Guests.Identity(service, container.path("Id").asText(), name(container)));
  }

  /**
   * Stores a standalone container's name and id in the swarm. The swarm reserves addresses for such
   * a container through placeholder services, and this method updates all of them.
   *
   * @param container the engine's inspect response for the container
   */
  void identify(ObjectNode container) {
    View view = access.local().knownView();
    for (JsonNode id :
        // The container's addresses are held by placeholder tasks. Searches the whole response for
        // their ids, because the ids occur both in a container label and in the driver options of
        // the network endpoints.
        container.findValues(GuestServices.LABEL)) {
      Task task = view.task(TaskId.parse(id.asText()));
      if (task != null) {
        identify(task.serviceId(), container);
      }
    }
  }

  /** Returns the DNS servers in a container's inspect response or create request. */
  static List<String> ownNameServers(ObjectNode container) {
    List<String> servers = new ArrayList<>();
    container.at("/HostConfig/Dns").forEach(server -> servers.add(server.asText()));
    return servers;
  }

  /**
   * Removes the swarm's DNS server from a container's inspect response or create request. The node
   * had added that server to {@code HostConfig.Dns}. Only the servers that the Docker client
   * configured remain.
   */
  public static void dropNameServerOfNode(ObjectNode container, JsonNode labels) {
    if (container.at("/HostConfig/Dns") instanceof ArrayNode servers
        && servers.path(0).isTextual()
        && servers.path(0).equals(labels.path(GuestServices.SERVER_LABEL))) {
      servers.remove(0);
    }
  }

  static String name(ObjectNode container) {
    return container.path("Name").asText().replaceFirst("^/", "");
  }

  /**
   * Runs a command in a placeholder task, waits for the command to exit, and returns its standard
   * output. A placeholder task reserves the swarm addresses of a standalone container. The node's
   * runtime itself carries out the task's commands.
   */
  byte[] run(TaskId task, byte[] input, String... command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    access
        .local()
        .tasks()
        .exec(
            task.toString(),
            ExecSpec.builder().command(List.of(command)).stdin(true).actor(access.actor()).build(),
            new ExecStreams(new ByteArrayInputStream(input), out, OutputStream.nullOutputStream())
                .allowingUnreadInput())
        .exit()
        .toCompletableFuture()
        .join();
    return out.toByteArray();
  }

  /**
   * Waits up to {@link #RELEASE_TIMEOUT} until a terminated placeholder task is deleted, which
   * releases the addresses that it held for a standalone container. This method returns immediately
   * on a manager without a leader.
   */
  void awaitRelease(TaskId task) {
    sweep.get();
    if (!access.seat().isLeaderless()
        && !access.local().await(view -> view.task(task) == null, RELEASE_TIMEOUT)) {
      LOG.debug("task={} still holds its addresses after {}", task, RELEASE_TIMEOUT);
    }
  }
}
