package io.swarm4j.engine.internal.json;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the ports that tasks publish in host mode, including the port numbers that the swarm has
 * allocated.
 */
public final class HostPorts {
  private HostPorts() {}

  /**
   * Returns the host-mode ports of the spec version that the task runs, with allocated port numbers
   * filled in.
   */
  public static List<PortSpec> of(Task task, View view) {
    Service service = view.service(task.serviceId());
    List<PortSpec> given =
        new ArrayList<>(service == null ? List.of() : service.endpoint().ports());
    return view.specOf(task).endpoint().ports().stream()
        .filter(port -> port.publishMode() == PublishMode.HOST)
        .map(port -> port.published() == 0 ? numbered(port, given) : port)
        .toList();
  }

  /**
   * Returns {@code port} with the published number that the swarm has allocated for it, or
   * unchanged if there is none.
   *
   * @param port a port whose spec does not set a published number
   * @param given the allocated ports of the service. The matching port is removed from this list,
   *     because two ports may differ only in their allocated numbers
   */
  private static PortSpec numbered(PortSpec port, List<PortSpec> given) {
    for (PortSpec each : given) {
      if (each.withPublished(0).equals(port)) {
        given.remove(each);
        return each;
      }
    }
    return port;
  }
}
