package io.swarm4j.server.internal;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Thrown when a node's configuration file or environment variables are invalid. The message lists
 * all errors, one per line.
 */
final class SettingsException extends ParameterException {
  private static final long serialVersionUID = 1L;

  SettingsException(CommandLine line, List<String> faults) {
    super(line, String.join(System.lineSeparator(), faults));
  }
}
