package io.swarm4j.server;

import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Secrets for a command whose arguments all users of the machine can see: {@code -} stands for a
 * variable of the environment, and {@code @FILE} for what is in a file.
 */
final class SecretArgument {
  static final String JOIN_TOKEN = "SWARM_JOIN_TOKEN";
  static final String UNLOCK_KEY = "SWARM_UNLOCK_KEY";
  static final String BACKUP_KEY = "SWARM_BACKUP_KEY";

  private SecretArgument() {}

  /** The secret that is meant by {@code given}. */
  static String read(String given, String variable, Map<String, String> environment) {
    if (given.startsWith("@")) {
      return inFile(given.substring(1));
    } else if (!given.equals("-")) {
      return given;
    }
    @Nullable String value = environment.get(variable);
    if (value == null || value.isBlank()) {
      throw new TypeConversionException("'-' stands for the variable " + variable + ": set it");
    }
    return TextFile.strip(value);
  }

  private static String inFile(String file) {
    try {
      return TextFile.token(Path.of(file));
    } catch (IOException unreadable) {
      throw new TypeConversionException(
          "'@" + file + "' cannot be read: " + FileErrors.reason(unreadable, file));
    }
  }
}
