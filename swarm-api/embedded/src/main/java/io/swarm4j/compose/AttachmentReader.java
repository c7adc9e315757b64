package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code networks} key of a service: the networks that the service is attached to, and
 * its aliases and fixed address on each.
 */
final class AttachmentReader {
  static final Vocabulary KEYS =
      Vocabulary.of("aliases", "ipv4_address", "ipv6_address", "driver_opts")
          .unsupported("gw_priority", "interface_name")
          .refuse("link_local_ips", "link-local addresses are not supported; remove the key")
          .refuse("mac_address", "a task's MAC address cannot be chosen; remove the key")
          .refuse("priority", "networks have no order in a swarm; remove the key");

  /** The predefined networks of a node. Service names are not resolved on these networks. */
  private static final Set<String> PREDEFINED_NETWORKS = Set.of("host", "bridge", "none");

  private final Definitions definitions;

  AttachmentReader(Definitions definitions) {
    this.definitions = definitions;
  }

  /**
   * Returns the network attachments of the service. A service that lists no network is attached to
   * the stack's default network. The service's name without the stack prefix is added as an alias
   * on every network except {@code host}, {@code bridge} and {@code none}.
   */
  List<Placed<NetworkAttachmentSpec>> read(
      ComposeFields service, String shortName, ServiceMode mode) {
    Value section = service.get("networks");
    Map<String, Value> named =
        section == null ? new LinkedHashMap<>() : new LinkedHashMap<>(section.named("network"));
    boolean longForm = section != null && section.isMapping() && !named.isEmpty();
    List<Placed<NetworkAttachmentSpec>> attachments = new ArrayList<>();
    if (named.isEmpty()) {
      named.put(Definitions.DEFAULT_NETWORK, service.at("networks"));
    }
    named.forEach((key, at) -> {
      ComposeFields fields =
          longForm ? ComposeFields.optional(at, KEYS) : ComposeFields.empty(at, KEYS);
      Definition<NetworkSpec> network =
          definitions.use(
              definitions.networks(),
              "network",
              key,
              at,
              () ->
                  "add 'networks: {"
                      + Value.shorten(key)
                      + (PREDEFINED_NETWORKS.contains(key) ? ": {external: true}}'" : ": }'"));
      Ip address = address(fields, mode);
      List<String> aliases = fields.texts("aliases");
      if (network != null) {
        Set<String> names = new LinkedHashSet<>(aliases);
        if (!PREDEFINED_NETWORKS.contains(network.name())) {
          names.add(shortName);
        }
        attachments.add(
            new Placed<>(
                new NetworkAttachmentSpec(
                    network.name(), List.copyOf(names), address, fields.textMap("driver_opts")),
                at));
      }
    });
    return attachments;
  }

  private static @Nullable Ip ip(Value value) {
    return value.textIfAny() == null
        ? null
        : value.parseOrDrop(text -> {
          if (!NetworkReader.isIp(text)) {
            throw new IllegalArgumentException("is not an address; write one such as 10.0.1.2");
          }
          return Ip.parse(text);
        });
  }

  private static @Nullable Ip address(ComposeFields fields, ServiceMode mode) {
    Ip v4 = fields.map("ipv4_address", AttachmentReader::ip);
    Ip v6 = fields.map("ipv6_address", AttachmentReader::ip);
    if (v4 != null && v6 != null) {
      fields
          .at("ipv6_address")
          .drop(
              Code.CONTRADICTION,
              v6.toString(),
              "a service can have only one fixed address on a network; remove ipv4_address or"
                  + " ipv6_address");
    }
    boolean single = mode instanceof ServiceMode.Replicated some && some.replicas() <= 1;
    if ((v4 != null || v6 != null) && !single) {
      fields
          .at(v4 != null ? "ipv4_address" : "ipv6_address")
          .drop(
              Code.CONTRADICTION,
              String.valueOf(v4 != null ? v4 : v6),
              "a fixed address is for a service with one task; set deploy.replicas to 1 or remove"
                  + " the key");
      return null;
    }
    return v4 != null ? v4 : v6;
  }
}
