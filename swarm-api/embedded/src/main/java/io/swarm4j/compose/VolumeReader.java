package io.swarm4j.compose;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads one volume of the top-level {@code volumes} section. */
final class VolumeReader {
  static final Vocabulary KEYS = Vocabulary.of("driver driver_opts labels external name");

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
            : new Settings(fields.text("driver"), options(fields), Definition.labels(fields));
    return new Definition<>(naming.name(), naming.external(), value.mark(), settings);
  }

  /** Reads the driver's options. As in Compose, the device of a bind may be a relative path. */
  private static Map<String, String> options(ComposeFields fields) {
    Map<String, String> options = new LinkedHashMap<>(fields.textMap("driver_opts"));
    if (fields.section().reading().isProject()
        && Objects.requireNonNullElse(fields.text("driver"), "local").equals("local")
        && options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?")
        && options.getOrDefault("device", "").matches("[^/{].*")
        && !MountParts.isWindows(options.getOrDefault("device", ""))) {
      Value device = fields.mapping("driver_opts").getOrDefault("device", fields.section());
      options.compute("device", (_, _) -> device.parse(path -> device.resolve(path).toString()));
    }
    return options;
  }
}
