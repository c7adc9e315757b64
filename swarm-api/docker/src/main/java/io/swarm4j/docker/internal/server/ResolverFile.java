package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.network.internal.dns.ResolvConf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Generates the {@code resolv.conf} of containers on the swarm's networks.
 *
 * <p>The file that the container engine generates is unsuitable, because queries would go to the
 * engine's embedded DNS server before the swarm's DNS server. The embedded server resolves a
 * container's hostname to that container's address. This would hide a service that has the same
 * name.
 */
public final class ResolverFile {
  public static final String PATH = "/etc/resolv.conf";

  private ResolverFile() {}

  /**
   * Returns the content of a container's {@code resolv.conf}, or an empty optional if the container
   * engine should generate that file.
   *
   * <p>The engine generates the file for a container on its default bridge network, which has no
   * embedded DNS server. It also generates the file for a task that specifies its own DNS servers.
   * The engine's embedded DNS server then tries each of those servers in turn, which not every
   * program's resolver would do.
   *
   * @param host the search domain and option lines of the host's {@code resolv.conf}, which apply
   *     unless the task's spec overrides them
   */
  static Optional<String> of(Attachments networks, @Nullable DnsConfig dns, List<String> host) {
    if (networks.endpoints().isEmpty()
        || networks.nameservers().isEmpty()
        || networks.nameservers().equals(NamedNetworking.NO_UPSTREAM)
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
    // Service names have no dots. With ndots:0, they are looked up before search domains are
    // appended.
    lines.add(options.contains("ndots:") ? options : options + " ndots:0");
    return Optional.of(String.join("\n", lines) + "\n");
  }
}
