package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the ports and virtual IP addresses of a service and the Engine API's {@code
 * EndpointSpec} and {@code Endpoint}.
 */
final class EndpointJson {
  private EndpointJson() {}

  static EndpointSpec read(Fields fields, @Nullable EndpointSpec present) {
    return new EndpointSpec(
        fields.constant("Mode", EndpointMode.VIP),
        fields.objects("Ports", port -> port(port, present)));
  }

  private static PortSpec port(Fields fields, @Nullable EndpointSpec present) {
    int target = fields.integer(OmittedFields.TARGET_PORT);
    if (target == 0) {
      fields.leftOut(OmittedFields.TARGET_PORT);
    }
    int published = fields.integer("PublishedPort");
    PortSpec port =
        new PortSpec(
            fields.text("Name", ""),
            fields.constant("Protocol", Protocol.TCP),
            target == 0 ? published : target,
            published,
            fields.constant("PublishMode", PublishMode.INGRESS),
            List.of());
    if (present != null) {
      for (PortSpec earlier : present.ports()) {
        PortSpec unbound =
            new PortSpec(
                earlier.name(),
                earlier.protocol(),
                earlier.target(),
                earlier.published(),
                earlier.publishMode(),
                List.of());
        if (unbound.equals(port)) {
          return earlier;
        }
      }
    }
    return port;
  }

  static ObjectNode spec(EndpointSpec spec) {
    ObjectNode node = Json.object().put("Mode", Constants.text(spec.mode()));
    putPorts(node, spec.ports());
    return node;
  }

  private static void putPorts(ObjectNode target, List<PortSpec> ports) {
    if (!ports.isEmpty()) {
      target.set("Ports", Json.list(ports, EndpointJson::write));
    }
  }

  static ObjectNode write(PortSpec port) {
    ObjectNode node = Json.object();
    Json.putText(node, "Name", port.name());
    node.put("Protocol", Constants.text(port.protocol())).put("TargetPort", port.target());
    Json.putNumber(node, "PublishedPort", port.published());
    return node.put("PublishMode", Constants.text(port.publishMode()));
  }

  /**
   * Returns the {@code Endpoint} of a service, with its allocated ports and virtual IP addresses.
   * If nothing is allocated, the result contains only an empty {@code Spec}.
   */
  static ObjectNode endpoint(Service service, State state) {
    ObjectNode node = Json.object();
    ObjectNode spec = node.putObject("Spec");
    var endpoint = service.endpoint();
    if (endpoint.ports().isEmpty() && endpoint.virtualIps().isEmpty()) {
      return node;
    }
    spec.put("Mode", Constants.text(service.spec().endpoint().mode()));
    putPorts(spec, service.spec().endpoint().ports());
    putPorts(node, endpoint.ports());
    if (!endpoint.virtualIps().isEmpty()) {
      node.set(
          "VirtualIPs",
          Json.list(
              endpoint.virtualIps(),
              vip ->
                  Json.object()
                      .put("NetworkID", vip.network().toString())
                      .put(
                          "Addr",
                          TaskAttachment.withPrefix(vip.address(), state.network(vip.network()))
                              .toString())));
    }
    return node;
  }
}
