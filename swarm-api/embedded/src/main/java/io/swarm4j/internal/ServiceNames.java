package io.swarm4j.internal;

import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.store.State;
import java.util.List;

/** Finds services by the names that their compose files have for them. */
public final class ServiceNames {
  private ServiceNames() {}

  /** The service of that name, or else all that have it within their stacks. */
  public static List<Service> matching(State state, String name) {
    Service exact = state.serviceNamed(name);
    return exact != null
        ? List.of(exact)
        : state.services().stream()
            .filter(service -> !service.isRemoved())
            .filter(
                service -> {
                  String stack = service.spec().labels().get(Quota.NAMESPACE);
                  return stack != null && service.name().equals(stack + "_" + name);
                })
            .toList();
  }
}
