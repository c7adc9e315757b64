package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.model.PortSpec.Protocol;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of the {@code publish} or {@code expose} filter of a container list, such as {@code 80},
 * {@code 53/udp} or {@code 8000-8010/tcp}.
 */
record PortFilter(Protocol protocol, int first, int last) {
  private static final Pattern TEXT =
      Pattern.compile("(?<first>\\d{1,5})(-(?<last>\\d{1,5}))?(/(?<protocol>[a-zA-Z]+))?");

  /**
   * Parses a port or port range with an optional protocol, which defaults to TCP.
   *
   * @throws ApiException 400 if the text is malformed
   */
  static PortFilter parse(String key, String text) {
    Matcher parts = TEXT.matcher(text);
    if (parts.matches()) {
      String protocol = parts.group("protocol") == null ? "tcp" : parts.group("protocol");
      int first = Integer.parseInt(parts.group("first"));
      int last = parts.group("last") == null ? first : Integer.parseInt(parts.group("last"));
      for (Protocol known : Protocol.values()) {
        if (known.name().equals(protocol.toUpperCase(Locale.ROOT)) && first <= last) {
          return new PortFilter(known, first, last);
        }
      }
    }
    throw new ApiException(
        400,
        String.format(
            Locale.ROOT,
            "invalid filter '%s=%s': give ports such as 80, 8000-8010 or 53/udp; the protocols are"
                + " %s",
            key,
            text,
            Arrays.toString(Protocol.values()).toLowerCase(Locale.ROOT)));
  }

  /** Returns whether an entry of a container list publishes a port that matches this filter. */
  boolean findsIn(JsonNode container) {
    for (JsonNode port : container.path("Ports")) {
      if (port.path("Type").asText().equalsIgnoreCase(protocol.name())
          && finds(protocol, port.path("PublicPort").asInt(-1))) {
        return true;
      }
    }
    return false;
  }

  boolean finds(Protocol wanted, int port) {
    return wanted == protocol && port >= first && port <= last;
  }
}
