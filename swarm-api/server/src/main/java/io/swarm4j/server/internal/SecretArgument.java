package io.swarm4j.server.internal;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.os.internal.FileErrors;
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
 * Reads secrets for command-line options without exposing them in the arguments, which all users of
 * the machine can see. The value {@code -} reads the secret from an environment variable, and
 * {@code @FILE} reads it from a file.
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

  /**
   * Matches text that looks like a file name. An argument of the form {@code @FILE} reads a secret
   * from a file, but a secret can also happen to start with {@code @}. Error messages therefore
   * show the text after the {@code @} only if it matches this pattern.
   */
  private static final String FILE_NAME =
      "[^/\\\\]{0,14}|[a-z_-]+|[\\w-]*[./\\\\][\\w ./\\\\:-]*|[/~].*";

  /**
   * Matches a secret that has become part of another value, for example because two lines of the
   * configuration file were joined.
   */
  private static final Pattern WITHIN_A_VALUE =
      Pattern.compile("((?:-secret|unlock-key) *= *['\"]?)[^\\s'\"@][^\\s'\"]{15,}");

  private SecretArgument() {}

  /**
   * Returns an error message with all secrets from the arguments hidden. This includes the values
   * of misspelled secret options, and the value of {@code --cluster-id}, where a secret may have
   * been entered by mistake.
   */
  static String hide(String message, List<String> arguments) {
    String shown = WITHIN_A_VALUE.matcher(message).replaceAll("$1" + Disclosure.HIDDEN);
    for (int i = 0; i < arguments.size(); i++) {
      String[] parts = arguments.get(i).split("=", 2);
      if (parts[0].startsWith("--")
          && (parts[0].equals("--cluster-id")
              || NameSuggestions.setting(parts[0], OPTIONS).isPresent())) {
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

  /**
   * Returns the secret that an option value refers to. This is the content of the file for
   * {@code @FILE}, the value of {@code variable} for {@code -}, and otherwise the option value
   * itself.
   */
  static String read(String given, String variable, Map<String, String> environment) {
    if (given.startsWith("@")) {
      return inFile(given.substring(1));
    } else if (!given.equals("-")) {
      return given;
    }
    @Nullable String value = environment.get(variable);
    if (value == null || value.isBlank()) {
      throw new TypeConversionException(
          "'-' reads the value from the variable " + variable + ", which is not set; set it");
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
