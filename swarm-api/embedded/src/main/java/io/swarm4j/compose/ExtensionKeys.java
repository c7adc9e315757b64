package io.swarm4j.compose;

import io.swarm4j.model.internal.NameSuggestions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Knows the correct location of each Swarm4J extension key ({@code x-...}), in order to suggest it
 * when a compose file misspells or misplaces the key.
 */
final class ExtensionKeys {
  private static final String PREFIX = "x-";

  /**
   * Maps each compose key that Swarm4J adds to the format, including nested keys, to its full path
   * within a service definition.
   */
  private static final Map<String, String> PATHS = new LinkedHashMap<>();

  static {
    add("deploy.update_config.", ExtensionReader.HOLD, ExtensionReader.HOLD_KEYS);
    add("deploy.update_config.", ExtensionReader.PROGRESS_DEADLINE, Vocabulary.of());
    add("deploy.update_config.", ExtensionReader.WHILE_PAUSED, Vocabulary.of());
    add("deploy.", ExtensionReader.JOB, ExtensionReader.JOB_KEYS);
    add("deploy.", ExtensionReader.ON_DISCONNECT, ExtensionReader.DISCONNECT);
    add("deploy.", ExtensionReader.SWARM4J, RuleReader.KEYS);
    add("", ProgramReader.KEY, ProgramReader.KEYS);
    add("depends_on.NAME.", ServiceReader.STOP_IN_REVERSE, Vocabulary.of());
    PATHS.put(
        ExtensionReader.ON_CHANGE,
        ExtensionReader.ON_CHANGE + " in an entry of secrets or configs");
  }

  private ExtensionKeys() {}

  private static void add(String section, String key, Vocabulary inside) {
    PATHS.put(key, section + key);
    inside.known().forEach(inner -> PATHS.putIfAbsent(inner, section + key + "." + inner));
  }

  /**
   * Returns whether the key begins with {@code x-}, the prefix that compose files reserve for
   * custom keys.
   */
  static boolean isExtension(String key) {
    return key.startsWith(PREFIX);
  }

  /**
   * Returns whether {@code key} is equal to, or a likely misspelling of, the given extension key,
   * such as {@code x-hold}.
   */
  static boolean resembles(String key, String extension) {
    return nearest(key).filter(extension::equals).isPresent();
  }

  /**
   * Returns the full path of the Swarm4J extension key ({@code x-...}) of which an unknown compose
   * key is probably a misspelling.
   */
  static Optional<String> suggestedPath(String key) {
    return nearest(key).map(PATHS::get);
  }

  private static Optional<String> nearest(String key) {
    String bare = key.replaceFirst("(?i)^x[-_]", "");
    Map<String, String> extensions = new LinkedHashMap<>();
    for (String each : PATHS.keySet()) {
      if (isExtension(each)) {
        extensions.put(NameSuggestions.normalize(each.substring(PREFIX.length())), each);
      }
    }
    return Optional.of(bare)
        .filter(PATHS::containsKey)
        .or(() ->
            NameSuggestions.of(NameSuggestions.normalize(bare), extensions.keySet())
                .map(extensions::get));
  }
}
