package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Payload;
import io.swarm4j.model.SecretSpec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the definitions in the top-level {@code secrets} and {@code configs} sections. */
final class PayloadReader {
  private static final String NO_DRIVER = "drivers are not supported; provide the content with ";
  static final Vocabulary SECRET =
      Vocabulary.of("file environment external name labels template_driver")
          .treat(
              REFUSED,
              REFUSED,
              "driver driver_opts",
              NO_DRIVER + "'file', 'environment' or 'external'")
          .treat(
              REFUSED,
              REFUSED,
              "content",
              "the content of a secret does not belong in the file; use 'file', 'environment' or 'external'");
  static final Vocabulary CONFIG =
      Vocabulary.of("file content environment external name labels template_driver")
          .treat(
              REFUSED,
              REFUSED,
              "driver",
              NO_DRIVER + "'file', 'content', 'environment' or 'external'");

  private PayloadReader() {}

  static Definition<SecretSpec> secret(Value value, String key) {
    ComposeFields fields = ComposeFields.of(value, SECRET);
    return read(fields, key, "secret", List.of("file", "environment"), SecretSpec::new);
  }

  static Definition<ConfigSpec> config(Value value, String key) {
    ComposeFields fields = ComposeFields.of(value, CONFIG);
    return read(fields, key, "config", List.of("file", "content", "environment"), ConfigSpec::new);
  }

  /**
   * Creates a {@link SecretSpec} or a {@link ConfigSpec}, whose constructors have the same
   * parameters.
   */
  private interface Maker<T> {
    T make(String name, Map<String, String> labels, Payload data, boolean templated);
  }

  private static <T> Definition<T> read(
      ComposeFields fields, String key, String kind, List<String> sources, Maker<T> maker) {
    Definition.Naming naming = Definition.naming(fields, key, kind);
    T spec = naming.external() ? null : spec(fields, naming.name(), sources, maker);
    return new Definition<>(naming.name(), naming.external(), fields.section().mark(), spec);
  }

  private static <T> @Nullable T spec(
      ComposeFields fields, String name, List<String> sources, Maker<T> maker) {
    boolean templated =
        fields.map("template_driver", driver -> driver.oneOf(Map.of("golang", true))) != null;
    Map<String, String> labels = Definition.labels(fields);
    List<String> given = sources.stream().filter(fields::has).toList();
    if (given.size() != 1) {
      fields
          .section()
          .fault(
              given.isEmpty() ? Code.MISSING : Code.CONTRADICTION,
              "",
              (given.isEmpty()
                      ? "the definition has no content"
                      : "the definition has several sources of content: " + given)
                  + "; write one of "
                  + String.join(", ", sources)
                  + " or 'external: true'");
      return null;
    }
    Value source = fields.at(given.getFirst());
    Payload data = fields.map(given.getFirst(), value -> payload(value, given.getFirst()));
    if (data == null) {
      return null;
    }
    source.reading().countGenerated(source, data.size());
    Value named = fields.has("name") ? fields.at("name") : fields.section();
    return Origins.at(fields.section())
        .put("name", named)
        .put("data", source)
        .build(() -> maker.make(name, labels, data, templated));
  }

  private static @Nullable Payload payload(Value source, String key) {
    ReadContext reading = source.reading();
    return switch (key) {
      case "file" -> source.parse(text -> new Payload(reading.files().bytes(source.resolve(text))));
      case "environment" ->
          source.parse(text -> {
            String value = reading.variables(source.mark()).get(text);
            if (value == null) {
              throw new IllegalArgumentException("is not set in the environment; set it");
            }
            return Payload.of(value);
          });
      default -> source.parse(Payload::of);
    };
  }
}
