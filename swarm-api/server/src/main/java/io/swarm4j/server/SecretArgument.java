package io.swarm4j.server;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Nearest;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Secrets for a command whose arguments all users of the machine can see: {@code -} stands for a
 * variable of the environment, and {@code @FILE} for what is in a file.
 */
final class SecretArgument {
  private static final int MIN_SECRET_LENGTH = 16;

  static final String JOIN_TOKEN = "SWARM_JOIN_TOKEN";
  static final String UNLOCK_KEY = "SWARM_UNLOCK_KEY";
  static final String BACKUP_KEY = "SWARM_BACKUP_KEY";

  static final String CLUSTER_SECRET = "SWARM_CLUSTER_SECRET";
  static final String FORMER_SECRET = "SWARM_FORMER_SECRET";
  static final Set<String> VARIABLES =
      Set.of(JOIN_TOKEN, UNLOCK_KEY, BACKUP_KEY, CLUSTER_SECRET, FORMER_SECRET);

  /** The options whose first value is a secret. */
  static final Set<String> OPTIONS =
      Set.of("--join", "--key", "--unlock-key", "--cluster-secret", "--former-secret");

  /** What follows an {@code @} is otherwise more likely a secret that happens to begin so. */
  private static final String FILE_NAME =
      "[^/\\\\]{0,14}|[a-z_-]+|[\\w-]*[./\\\\][\\w ./\\\\:-]*|[/~].*";

  /** A secret that has become a part of another value, as when two lines are joined. */
  private static final Pattern WITHIN_A_VALUE =
      Pattern.compile("((?:-secret|unlock-key) *= *['\"]?)[^\\s'\"@][^\\s'\"]{15,}");

  private SecretArgument() {}

  /**
   * A message about these arguments without the secrets, also of options that are misspelt, and of
   * a cluster's id that is none.
   */
  static String hide(String message, List<String> arguments) {
    String shown = WITHIN_A_VALUE.matcher(message).replaceAll("$1" + Disclosure.HIDDEN);
    for (int i = 0; i < arguments.size(); i++) {
      String[] parts = arguments.get(i).split("=", 2);
      if (parts[0].startsWith("--")
          && (parts[0].equals("--cluster-id") || Nearest.setting(parts[0], OPTIONS).isPresent())) {
        String value =
            parts.length > 1 ? parts[1] : i + 1 < arguments.size() ? arguments.get(i + 1) : "";
        if (value.length() >= MIN_SECRET_LENGTH
            && !value.matches("--[a-z-]+(=.*)?|@(" + FILE_NAME + ")")) {
          String kind = value.startsWith("SWMTKN-") ? "SWMTKN-" : "";
          shown = shown.replace(value, kind + Disclosure.HIDDEN);
        }
      }
    }
    return shown;
  }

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
          "'@"
              + (file.matches(FILE_NAME) ? file : Disclosure.HIDDEN)
              + "' cannot be read: "
              + FileErrors.reason(unreadable, file));
    }
  }
}
