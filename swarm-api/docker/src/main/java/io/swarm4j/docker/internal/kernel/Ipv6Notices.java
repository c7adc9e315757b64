package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Notice;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes where IPv6 does not behave as IPv4 does with the kernel's data plane, for the doctor.
 */
final class Ipv6Notices {
  private Ipv6Notices() {}

  /**
   * Returns a notice for each IPv6 address to which a published port is bound. The engine itself
   * publishes the ports of a service that has neither a network nor a port in the routing mesh,
   * also on IPv6.
   */
  static List<Notice> ofPorts(View view) {
    List<Notice> notices = new ArrayList<>();
    for (Service service : view.services()) {
      List<PortSpec> ports = service.endpoint().ports();
      if (service.isRemoved()
          || (service.spec().task().networks().isEmpty()
              && ports.stream()
                  .allMatch(port -> port.publishMode() == PortSpec.PublishMode.HOST))) {
        continue;
      }
      for (PortSpec port : ports) {
        port.bind().stream()
            .filter(bind -> bind.contains(":"))
            .map(bind ->
                new Notice(
                    Notice.Kind.PORT_CLOSED_ON_IPV6,
                    "service " + service.qualifiedName(),
                    "port "
                        + port.published()
                        + " is closed on "
                        + bind
                        + ", because the kernel's data plane opens no port that is bound to an IPv6 address",
                    "bind the port to an IPv4 address, or remove its addresses and set mesh-ipv6"))
            .forEach(notices::add);
      }
    }
    return notices;
  }
}
