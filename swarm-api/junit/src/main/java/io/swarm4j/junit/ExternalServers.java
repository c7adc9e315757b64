package io.swarm4j.junit;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * Lets a test use a server outside the swarm in place of a service of its stack, as configured by
 * {@link SwarmSetup#externalServers}. The service runs a task that forwards each connection to that
 * server.
 *
 * <p>The forwarder is an ordinary task, so service names, published ports and injected network
 * faults work as for any other service.
 */
final class ExternalServers {
  private static final int CONNECT_MILLIS = 10_000;

  /** The address of the external server for each port, keyed by service name. */
  private final Map<String, Map<Integer, InetSocketAddress>> servers = new TreeMap<>();

  private ExternalServers() {}

  /**
   * Registers a forwarding image for each service that {@link SwarmSetup#externalServers} maps to
   * an external server. Returns the stack in which those services run the forwarding images.
   */
  static StackFile apply(StackFile file, SwarmSetup setup, Swarm.Builder builder) {
    ExternalServers mapped = new ExternalServers();
    String place = setup.getClass().getSimpleName() + ".externalServers()";
    setup
        .externalServers()
        .forEach((key, address) -> {
          ServicePort port = ServicePort.parse(key, file.stack(), place);
          mapped
              .servers
              .computeIfAbsent(port.service(), _ -> new TreeMap<>())
              .put(port.port(), reachable(address, place + " maps " + key + " to "));
        });
    mapped.servers.forEach((service, ports) ->
        builder.image(
            image(service),
            task -> forward(task, ports),
            image -> ports.keySet().forEach(image::expose)));
    return file.withServices(mapped::forwarding);
  }

  private static InetSocketAddress reachable(InetSocketAddress given, String mapping) {
    InetSocketAddress address =
        given.isUnresolved()
            ? new InetSocketAddress(given.getHostString(), given.getPort())
            : given;
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      probe.connect(address, CONNECT_MILLIS);
      return address;
    } catch (IOException unreachable) {
      throw new ExtensionConfigurationException(
          mapping
              + given.getHostString()
              + ":"
              + given.getPort()
              + ", which accepts no connection; start the server before the method returns",
          unreachable);
    }
  }

  private static String image(String service) {
    return "external/" + service.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
  }

  private ServiceSpec forwarding(ServiceSpec service) {
    Map<Integer, InetSocketAddress> ports = servers.get(service.name());
    if (ports == null) {
      return service;
    }
    List<PortSpec> published =
        service.endpoint().ports().stream()
            .filter(port ->
                port.protocol() == PortSpec.Protocol.TCP && ports.containsKey(port.target()))
            .toList();
    TaskSpec task =
        service
            .task()
            .withContainer(ContainerSpec.of(image(service.name())))
            .withResources(ResourceRequirements.NONE);
    return service
        .withTask(task)
        .withEndpoint(new EndpointSpec(service.endpoint().mode(), published));
  }

  private static void forward(JvmTask task, Map<Integer, InetSocketAddress> ports)
      throws Exception {
    for (Map.Entry<Integer, InetSocketAddress> port : ports.entrySet()) {
      task.out().println("forwarding port " + port.getKey() + " to " + port.getValue());
      task.serve(port.getKey(), client -> forward(task, client, port.getValue()));
    }
    task.awaitStop();
  }

  /**
   * Copies data in both directions between a client and the external server. The connection to the
   * server is a {@link SocketChannel}, because a channel closes when its thread is interrupted at
   * the end of the task.
   */
  private static void forward(JvmTask task, Socket client, InetSocketAddress address)
      throws IOException, InterruptedException {
    try (SocketChannel server = SocketChannel.open(address)) {
      Thread replies = task.spawn(() -> copy(server.socket(), client));
      copy(client, server.socket());
      replies.join();
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException broken) {
      Closeables.quietly(from); // Closing both sockets also ends the copy in the other direction.
      Closeables.quietly(to);
    }
  }
}
