package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.APPLIED;
import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.compose.Project.Need;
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
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code networks} key of a service: the networks that the service is attached to, and
 * its aliases and fixed address on each.
 */
final class AttachmentReader {
  static final Vocabulary KEYS =
      Vocabulary.of("aliases ipv4_address ipv6_address")
          .treat(
              READ,
              APPLIED,
              "driver_opts",
              "driver_opts of an attachment are not supported; set them on the network, or use sysctls")
          .unsupported("gw_priority interface_name")
          .treat(
              REFUSED,
              APPLIED,
              "link_local_ips",
              "link-local addresses are not supported; remove the key")
          .treat(
              REFUSED,
              APPLIED,
              "mac_address",
              "a MAC address cannot be chosen for each network; set mac_address of the service")
          .treat(REFUSED, APPLIED, "priority", "networks have no order in a swarm; remove the key");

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
   *
   * @param addresses receives all fixed addresses, by the name of the network
   */
  List<Placed<NetworkAttachmentSpec>> read(
      ComposeFields service, String shortName, ServiceMode mode, Map<String, List<Ip>> addresses) {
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
      List<Ip> fixed = addresses(fields, mode, network == null ? null : network.spec());
      List<String> aliases = fields.texts("aliases");
      if (network != null) {
        if (!fixed.isEmpty()) {
          addresses.put(network.name(), fixed);
        }
        Set<String> names = new LinkedHashSet<>(aliases);
        if (!PREDEFINED_NETWORKS.contains(network.name())) {
          names.add(shortName);
        }
        attachments.add(
            new Placed<>(
                new NetworkAttachmentSpec(
                    network.name(),
                    List.copyOf(names),
                    fixed.isEmpty() ? null : fixed.getFirst(),
                    fields.textMap("driver_opts")),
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

  private static List<Ip> addresses(
      ComposeFields fields, ServiceMode mode, @Nullable NetworkSpec network) {
    Ip v4 = fields.map("ipv4_address", AttachmentReader::ip);
    Ip v6 = fields.map("ipv6_address", AttachmentReader::ip);
    if (v4 != null && v6 != null) {
      String problem =
          "a service can have only one fixed address on a network; remove ipv4_address or ipv6_address";
      if (fields.section().reading().isProject()) {
        fields.at("ipv6_address").needs(Need.ONE_ENGINE, problem);
      } else {
        fields.at("ipv6_address").drop(Code.CONTRADICTION, v6.toString(), problem);
      }
    }
    List<Ip> fixed = Stream.of(v4, v6).filter(Objects::nonNull).toList();
    for (Ip address : fixed) {
      if (fields.section().reading().isProject()
          && network != null
          && network.pools().stream().noneMatch(pool -> pool.subnet().contains(address))) {
        fields
            .at(address.isV4() ? "ipv4_address" : "ipv6_address")
            .reject(
                Code.CONTRADICTION,
                address.toString(),
                "the address is outside the subnets of the network; give the network a subnet that contains it, under ipam.config");
        return List.of();
      }
    }
    if (fixed.isEmpty() || (mode instanceof ServiceMode.Replicated some && some.replicas() <= 1)) {
      return fixed;
    }
    fields
        .at(v4 != null ? "ipv4_address" : "ipv6_address")
        .rejectInProject(
            Code.CONTRADICTION,
            fixed.getFirst().toString(),
            "a fixed address is for a service with one task; set deploy.replicas to 1 or remove the key");
    return List.of();
  }
}
