package io.swarm4j.agent;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the names of services and tasks to IP addresses. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface NameResolver {

  /**
   * Returns the addresses of a name on the given networks, or an empty list if the name is unknown
   * there. This method may block while it queries a manager, so call it only on a task's threads.
   *
   * @param name a name such as {@code customer}, {@code tasks.customer} or {@code 2.customer}
   * @param networks the networks to which the querying task is attached
   * @throws io.swarm4j.model.UnavailableException if no manager answers
   */
  List<Ip> resolve(String name, List<NetworkId> networks);

  /**
   * Returns the DNS servers that resolve the same names on port 53 for a program on the given
   * networks. The list is empty if there are no such servers, which is the default.
   */
  default List<Ip> servers(List<NetworkId> networks) {
    return List.of();
  }

  /**
   * Returns whether a task's address belongs to this machine, so that the task can bind to it. By
   * default, only loopback addresses do.
   *
   * @since 0.3.0
   */
  default boolean isLocal(Ip address) {
    return address.toInetAddress().isLoopbackAddress();
  }

  /**
   * Returns the port mapping that applies when all tasks share one IP address. Returns null, the
   * default, if each task has its own addresses.
   *
   * @since 0.2.0
   */
  default @Nullable PortMap ports() {
    return null;
  }

  /** A resolver that knows no names. */
  NameResolver NONE = (_, _) -> List.of();
}
