package io.swarm4j.network.internal.dns;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A parsed SRV query name (RFC 2782), such as {@code _http._tcp.web}.
 *
 * @param port the name of the port in the service's spec, or the number on which the tasks listen
 * @param protocol the transport protocol of the port
 * @param published whether the query asks for the published port on the nodes instead of the port
 *     on the tasks
 * @param service the name or alias of the service
 */
record ServiceName(String port, Protocol protocol, boolean published, String service) {
  private static final String PUBLISHED = "published.";

  /**
   * Parses a name such as {@code _http._tcp.web} or {@code _8080._tcp.published.web}.
   *
   * @param name the name in lower case
   * @return the parsed name, or null if the name does not have this form
   */
  static @Nullable ServiceName parse(String name) {
    String[] parts = name.split("\\.", 3);
    if (parts.length < 3 || !parts[0].startsWith("_") || !parts[1].startsWith("_")) {
      return null;
    }
    for (Protocol protocol : Protocol.values()) {
      if (parts[1].equals("_" + protocol.name().toLowerCase(Locale.ROOT))) {
        boolean published = parts[2].startsWith(PUBLISHED);
        return new ServiceName(
            parts[0].substring(1),
            protocol,
            published,
            published ? parts[2].substring(PUBLISHED.length()) : parts[2]);
      }
    }
    return null;
  }

  boolean matches(PortSpec spec) {
    return spec.protocol() == protocol
        && (port.equalsIgnoreCase(spec.name()) || port.equals(Integer.toString(spec.target())));
  }
}
