package io.swarm4j.docker.internal.client;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.UnavailableException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the forms of an engine's address that the docker CLI accepts to URIs. */
final class EngineUris {
  private static final String UNIX = "unix://";

  /** Matches a TCP address. The scheme, the host and the port are each optional. */
  private static final Pattern TCP =
      Pattern.compile("(?:(?:tcp|https?)://)?+([^:/\\[@]*|\\[[^]]+])(?::(\\d{1,5})?)?(/.*)?");

  private EngineUris() {}

  /**
   * Parses an address such as {@code docker:2375} or {@code unix:///path of/socket}.
   *
   * @throws IllegalArgumentException if the address is malformed
   */
  static URI parse(String address, int defaultPort) {
    String text = address.strip();
    try {
      if (text.startsWith(UNIX)) {
        return socket(text);
      }
      Matcher tcp = TCP.matcher(text);
      if (!tcp.matches() || (tcp.group(3) != null && !text.matches("(tcp|https?)://.*"))) {
        return new URI(text);
      }
      String port = Objects.requireNonNullElse(tcp.group(2), Integer.toString(defaultPort));
      String path =
          tcp.group(3) == null || (tcp.group(2) == null && tcp.group(3).equals("/"))
              ? ""
              : tcp.group(3);
      return new URI("tcp://" + host(tcp.group(1)) + ":" + port + path);
    } catch (URISyntaxException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  private static URI socket(String text) throws URISyntaxException {
    if (text.equals(UNIX)) {
      return EngineAddress.LOCAL.uri();
    }
    try {
      return new URI(text);
    } catch (URISyntaxException unquoted) {
      return new URI(UNIX + new URI(null, null, text.substring(UNIX.length()), null).getRawPath());
    }
  }

  /**
   * Replaces a name with an underscore by its IP address, because a URI cannot have such a host.
   */
  private static String host(String name) {
    if (!name.contains("_")) {
      return name.isEmpty() ? "localhost" : name;
    }
    try {
      String address = InetAddress.getByName(name).getHostAddress();
      return address.contains(":") ? "[" + address + "]" : address;
    } catch (UnknownHostException unknown) {
      throw new UnavailableException(
          "the host "
              + name
              + " of the container engine is unknown; correct DOCKER_HOST or the Docker context",
          unknown);
    }
  }
}
