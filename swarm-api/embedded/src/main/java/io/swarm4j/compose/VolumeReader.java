package io.swarm4j.compose;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one volume of the top-level {@code volumes} section. */
final class VolumeReader {
  static final Vocabulary KEYS =
      Vocabulary.of("driver", "driver_opts", "labels", "external", "name");

  private VolumeReader() {}

  /** The settings with which a node creates a volume when the first task mounts it. */
  record Settings(
      @Nullable String driver, Map<String, String> options, Map<String, String> labels) {}

  static Definition<Settings> read(Value value, String key) {
    ComposeFields fields = ComposeFields.optional(value, KEYS);
    Definition.Naming naming = Definition.naming(fields, key, "volume");
    Settings settings =
        naming.external()
            ? null
            : new Settings(
                fields.text("driver"), fields.textMap("driver_opts"), Definition.labels(fields));
    return new Definition<>(naming.name(), naming.external(), value.mark(), settings);
  }
}
