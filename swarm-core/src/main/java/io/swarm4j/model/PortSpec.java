package io.swarm4j.model;

import java.util.List;

/**
 * A port that a service publishes on the nodes of the swarm. See {@code docs/networking.md} in the
 * manual.
 *
 * @param name a descriptive name, which may be empty
 * @param protocol the transport protocol; null means TCP
 * @param target the port on which the tasks listen, from 1 to 65535
 * @param published the port to which clients connect, or 0 to allocate a free port from the dynamic
 *     range
 * @param publishMode the nodes on which the port is open; null means {@link PublishMode#INGRESS}
 * @param bind the IP addresses or interface names on which the port is open, or an empty list for
 *     all addresses of the node. With {@code Swarm.Builder.docker()}, an empty list means
 *     127.0.0.1, and {@code 0.0.0.0} means all addresses
 */
public record PortSpec(
    String name,
    Protocol protocol,
    int target,
    int published,
    PublishMode publishMode,
    List<String> bind) {

  /** The transport protocol of a published port. */
  public enum Protocol {
    /** The Transmission Control Protocol, which is the default. */
    TCP,
    /** The User Datagram Protocol. */
    UDP,
    /** The Stream Control Transmission Protocol, which only the kernel data plane supports. */
    SCTP
  }

  /** Specifies on which nodes a published port is open. */
  public enum PublishMode {
    /**
     * The port is open on every node, and connections are balanced across all tasks of the service.
     */
    INGRESS,
    /**
     * The port is open only on the nodes that run a task, and connections go to the task on that
     * node.
     */
    HOST
  }

  /**
   * Creates and validates a published port.
   *
   * @param name a descriptive name, which may be empty
   * @param protocol the transport protocol; null means TCP
   * @param target the port on which the tasks listen, from 1 to 65535
   * @param published the port to which clients connect, or 0 to allocate a free port from the
   *     dynamic range
   * @param publishMode the nodes on which the port is open; null means {@link PublishMode#INGRESS}
   * @param bind the IP addresses or interface names on which the port is open, or an empty list for
   *     all addresses of the node, which with {@code Swarm.Builder.docker()} means 127.0.0.1
   * @throws InvalidSpecException if a port number is out of range, or an entry of {@code bind} is
   *     neither an address nor an interface name
   */
  public PortSpec {
    name = Copies.or(name, "");
    protocol = Copies.or(protocol, Protocol.TCP);
    publishMode = Copies.or(publishMode, PublishMode.INGRESS);
    bind = Copies.list(bind);
    Check check = Check.of("PortSpec");
    for (String place : bind) {
      check.that(
          isAddressOrInterface(place), "bind", place, "an IP address, or the name of an interface");
    }
    check
        .that(target >= 1 && target <= 65535, "target", target, "1 to 65535")
        .that(
            published >= 0 && published <= 65535,
            "published",
            published,
            "1 to 65535, or 0 for the next free port")
        .orThrow();
  }

  /** Returns whether the text is an IP address or a syntactically valid interface name. */
  private static boolean isAddressOrInterface(String bind) {
    if (bind.indexOf(':') < 0 && !bind.matches("[0-9.]+")) {
      return bind.matches("[^\\s/]{1,15}"); // These are the interface names that Linux accepts.
    }
    try {
      return !Ip.parse(bind).toString().isEmpty();
    } catch (InvalidSpecException notOne) {
      return false;
    }
  }

  /**
   * {@return a TCP port that is open on every node and balanced across all tasks}
   *
   * @param published the port to which clients connect, or 0 to allocate a free port
   * @param target the port on which the tasks listen
   * @throws InvalidSpecException if a port number is out of range
   */
  public static PortSpec ingress(int published, int target) {
    return new PortSpec("", Protocol.TCP, target, published, PublishMode.INGRESS, List.of());
  }

  /**
   * {@return a TCP port that is open only on the node of each task}
   *
   * @param published the port to which clients connect, or 0 to allocate a free port
   * @param target the port on which the task listens
   * @throws InvalidSpecException if a port number is out of range
   */
  public static PortSpec host(int published, int target) {
    return new PortSpec("", Protocol.TCP, target, published, PublishMode.HOST, List.of());
  }

  /**
   * {@return a copy of this spec with the given published port}
   *
   * @param port the port to which clients connect
   * @throws InvalidSpecException if the port number is out of range
   */
  public PortSpec withPublished(int port) {
    return new PortSpec(name, protocol, target, port, publishMode, bind);
  }
}
