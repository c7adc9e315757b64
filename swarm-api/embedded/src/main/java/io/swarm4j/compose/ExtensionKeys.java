package io.swarm4j.compose;

import io.swarm4j.model.internal.Nearest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Where each of our extensions belongs, for a file that misspells one or has it elsewhere. */
final class ExtensionKeys {
  private static final String PREFIX = "x-";

  /** Full paths within a service, by key: the extensions, and then the keys inside of them. */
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

  /** Whether a key is one that anybody may define. */
  static boolean isExtension(String key) {
    return key.startsWith(PREFIX);
  }

  /** Whether a key probably means an extension, such as {@code x-hold}. */
  static boolean means(String key, String extension) {
    return nearest(key).filter(extension::equals).isPresent();
  }

  /** The path of what a key probably means, where its section does not know it. */
  static Optional<String> meant(String key) {
    return nearest(key).map(PATHS::get);
  }

  private static Optional<String> nearest(String key) {
    String bare = key.replaceFirst("(?i)^x[-_]", "");
    Map<String, String> extensions = new LinkedHashMap<>();
    for (String each : PATHS.keySet()) {
      if (isExtension(each)) {
        extensions.put(Nearest.letters(each.substring(PREFIX.length())), each);
      }
    }
    return Optional.of(bare)
        .filter(PATHS::containsKey)
        .or(() -> Nearest.of(Nearest.letters(bare), extensions.keySet()).map(extensions::get));
  }
}
