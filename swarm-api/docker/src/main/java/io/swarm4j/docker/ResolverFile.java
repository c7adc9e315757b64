package io.swarm4j.docker;

import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.network.dns.ResolvConf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@code resolv.conf} of containers on networks of the swarm. The engine would put a name
 * server of its own before that of the swarm, which answers the host name of a container by the
 * address of that one, though a service may have the same name.
 */
final class ResolverFile {
  static final String PATH = "/etc/resolv.conf";

  private ResolverFile() {}

  /**
   * Its text; empty where the engine is to write it: on its default bridge, which has no name
   * server of its own, and for tasks that name their servers: not every resolver of a program tries
   * one server after the other, as the engine's does.
   *
   * @param host the settings of the machine, which hold where the task's spec says nothing
   */
  static Optional<String> of(Attachments networks, @Nullable DnsConfig dns, List<String> host) {
    if (networks.endpoints().isEmpty()
        || networks.nameservers().isEmpty()
        || (dns != null && !dns.nameservers().isEmpty())) {
      return Optional.empty();
    }
    List<String> lines = new ArrayList<>();
    networks.nameservers().forEach(server -> lines.add("nameserver " + server));
    if (dns != null && !dns.search().isEmpty()) {
      lines.add("search " + String.join(" ", dns.search()));
    } else {
      host.stream().filter(line -> !line.startsWith(ResolvConf.OPTIONS)).forEach(lines::add);
    }
    String options =
        dns != null && !dns.options().isEmpty()
            ? ResolvConf.OPTIONS + " " + String.join(" ", dns.options())
            : host.stream()
                .filter(line -> line.startsWith(ResolvConf.OPTIONS))
                .findFirst()
                .orElse(ResolvConf.OPTIONS);
    // Names of services have no dots: they are asked for as they are before domains are added.
    lines.add(options.contains("ndots:") ? options : options + " ndots:0");
    return Optional.of(String.join("\n", lines) + "\n");
  }
}
