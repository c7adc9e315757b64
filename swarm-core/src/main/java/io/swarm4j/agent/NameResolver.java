package io.swarm4j.agent;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the addresses behind a name. Thread-safe. */
@FunctionalInterface
public interface NameResolver {

  /**
   * The addresses behind {@code name}, as seen from {@code networks}; empty if nothing there has
   * that name. For threads of tasks: it may wait for a manager's answer.
   *
   * @param name such as {@code customer}, {@code tasks.customer} or {@code 2.customer}
   * @param networks the networks that the asker is attached to
   * @throws io.swarm4j.model.UnavailableException if no manager answers
   */
  List<Ip> resolve(String name, List<NetworkId> networks);

  /**
   * The name servers that answer the same, on port 53, to a program attached to {@code networks};
   * empty if there are none.
   */
  default List<Ip> servers(List<NetworkId> networks) {
    return List.of();
  }

  /** Whether an address of a task belongs to this machine, so that its programs can bind it. */
  default boolean isLocal(Ip address) {
    return address.toInetAddress().isLoopbackAddress();
  }

  /** Where ports are if all tasks share one address; null if each has addresses of its own. */
  default @Nullable PortMap ports() {
    return null;
  }

  /** Resolves no name. */
  NameResolver NONE = (name, networks) -> List.of();
}
