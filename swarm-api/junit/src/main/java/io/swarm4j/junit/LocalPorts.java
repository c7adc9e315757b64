package io.swarm4j.junit;

import io.swarm4j.compose.Stack;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Chooses the ports of localhost at which a test reaches its services, and fills them into {@link
 * SwarmTest#properties}. A chosen port stays open until this object is closed, so that no two
 * services get the same one.
 */
final class LocalPorts implements AutoCloseable {
  /**
   * The environment variable that tells a task which free ports have replaced its fixed published
   * ports. Its value is a space-separated list of {@code FIXED=FREE} pairs. Servers that advertise
   * their published port need this.
   */
  private static final String MOVED_PORTS = "SWARM_MOVED_PORTS";

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(" + ServicePort.SYNTAX + ")}");
  private static final String PLACE = "@SwarmTest(properties)";

  private final SwarmTest test;
  private final Map<String, String> properties;
  private final List<ServerSocket> reserved = new ArrayList<>();

  LocalPorts(SwarmTest test) {
    this.test = test;
    this.properties = StackFile.pairs("properties", test.properties());
  }

  /**
   * Returns a copy of the stack that publishes on localhost every service port that a placeholder
   * in the test's properties refers to. The port numbers are chosen in advance, so that they can be
   * filled into the properties.
   */
  StackFile publish(StackFile file) {
    List<ServicePort> needed =
        properties.values().stream()
            .flatMap(value -> PLACEHOLDER.matcher(value).results())
            .map(found -> ServicePort.parse(found.group(1), file.stack(), PLACE))
            .distinct()
            .toList();
    return file.withServices(service ->
        publish(
            service,
            needed.stream().filter(port -> port.service().equals(service.name())).toList()));
  }

  private ServiceSpec publish(ServiceSpec service, List<ServicePort> needed) {
    List<PortSpec> ports = new ArrayList<>(service.endpoint().ports());
    // A container on the host's network loses the ports of its file, and keeps those of the test.
    boolean onHost = "host".equals(service.task().container().effectiveEngine().networkMode());
    for (ServicePort port : needed) {
      if (onHost || ports.stream().noneMatch(port::isTargetOf)) {
        ports.add(
            onHost ? 0 : ports.size(),
            new PortSpec(
                ComposeProject.TEST_PORT + port.port(),
                PortSpec.Protocol.TCP,
                port.port(),
                0,
                PortSpec.PublishMode.INGRESS,
                List.of()));
      }
    }
    // Remembers the free port that replaces each published port of the stack file. A TCP and a UDP
    // port with the same number thus get the same replacement.
    Map<Integer, Integer> moved = new TreeMap<>();
    ports.replaceAll(port -> {
      if (port.published() != 0) {
        return test.freePorts()
            ? at(port, moved.computeIfAbsent(port.published(), _ -> free()))
            : port;
      }
      return test.freePorts() || needed.stream().anyMatch(each -> each.isTargetOf(port))
          ? at(port, free())
          : port;
    });
    ServiceSpec published =
        service.withEndpoint(new EndpointSpec(service.endpoint().mode(), ports));
    return moved.isEmpty()
        ? published
        : published.withEnv(
            MOVED_PORTS,
            moved.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
  }

  private static PortSpec at(PortSpec port, int published) {
    return new PortSpec(
        port.name(), port.protocol(), port.target(), published, port.publishMode(), port.bind());
  }

  private int free() {
    try {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      reserved.add(socket);
      return socket.getLocalPort();
    } catch (IOException failure) {
      throw new UncheckedIOException("localhost has no free port", failure);
    }
  }

  /**
   * Returns the test's properties, with each port placeholder replaced by the localhost port at
   * which that service port is published.
   *
   * @param file the result of {@link #publish}, or empty if the test has no stack
   */
  Map<String, String> properties(Optional<StackFile> file) {
    Map<String, String> filled = new LinkedHashMap<>(properties);
    file.ifPresent(published ->
        filled.replaceAll((_, value) ->
            PLACEHOLDER
                .matcher(value)
                .replaceAll(found -> "" + port(found.group(1), published.stack()))));
    return filled;
  }

  /** Replaces each placeholder of a property by the port on which the service itself listens. */
  static String withTargetPorts(String value) {
    return PLACEHOLDER.matcher(value).replaceAll("$3");
  }

  private static int port(String text, Stack stack) {
    ServicePort wanted = ServicePort.parse(text, stack, PLACE);
    return stack.services().stream()
        .filter(service -> service.name().equals(wanted.service()))
        .flatMap(service -> service.endpoint().ports().stream())
        .filter(wanted::isTargetOf)
        .findFirst()
        .orElseThrow()
        .published();
  }

  /** Closes the sockets that reserved the chosen ports, so that the swarm can bind those ports. */
  @Override
  public void close() {
    reserved.forEach(Closeables::quietly);
    reserved.clear();
  }
}
