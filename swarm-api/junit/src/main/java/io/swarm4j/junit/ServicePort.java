package io.swarm4j.junit;

import io.swarm4j.compose.Stack;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * A port of a service, which a test writes as {@code postgres:5432}.
 *
 * @param service the name that the service has in the swarm
 */
record ServicePort(String service, int port) {
  static final String SYNTAX = "([\\w.-]+):([1-9]\\d{0,4})";
  private static final int HIGHEST = 65_535;

  /**
   * Parses a text of the form {@code SERVICE:PORT}, and checks that the stack has that service.
   *
   * @param place where the text appears in the test, for error messages
   */
  static ServicePort parse(String text, Stack stack, String place) {
    Matcher parts = Pattern.compile(SYNTAX).matcher(text);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > HIGHEST) {
      throw new ExtensionConfigurationException(
          place + " has \"" + text + "\"; write SERVICE:PORT, such as postgres:5432");
    }
    String prefix = stack.name() + "_";
    List<String> names =
        stack.services().stream()
            .map(service -> service.name().substring(prefix.length()))
            .toList();
    String name = ComposeProject.serviceName(parts.group(1));
    if (!names.contains(name)) {
      throw new ExtensionConfigurationException(
          place + " has \"" + text + "\", but that service does not start; name one of " + names);
    }
    return new ServicePort(prefix + name, Integer.parseInt(parts.group(2)));
  }

  /** Checks whether a published port of the service leads to this port. */
  boolean isTargetOf(PortSpec published) {
    return published.target() == port && published.protocol() == PortSpec.Protocol.TCP;
  }
}
