package io.swarm4j.store.internal;

import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.store.State;
import java.util.List;

/**
 * Finds services by the short names that they have in their compose files, without the stack
 * prefix.
 */
public final class ServiceNames {
  private ServiceNames() {}

  /**
   * Returns the service with exactly this name if it exists, and otherwise all services that are
   * named {@code <stack>_<name>} after their stack.
   */
  public static List<Service> matching(State state, String name) {
    Service exact = state.serviceNamed(name);
    return exact != null
        ? List.of(exact)
        : state.services().stream()
            .filter(service -> !service.isRemoved())
            .filter(service -> {
              String stack = service.spec().labels().get(Quota.NAMESPACE);
              return stack != null && service.name().equals(stack + "_" + name);
            })
            .toList();
  }
}
