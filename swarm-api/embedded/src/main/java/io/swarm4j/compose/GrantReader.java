package io.swarm4j.compose;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.SecretReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code secrets} and {@code configs} keys of a service, in both the short and the long
 * syntax.
 */
final class GrantReader {
  static final Vocabulary LONG =
      Vocabulary.of("source target uid gid mode", ExtensionReader.ON_CHANGE).open();
  private static final String DECIMAL_THAT_LOOKS_OCTAL = "[1-7][0-7]{2,3}";

  private final Definitions definitions;

  GrantReader(Definitions definitions) {
    this.definitions = definitions;
  }

  List<Placed<SecretReference>> secrets(ComposeFields service) {
    return read(service.list("secrets"), "secret", definitions.secrets(), SecretReference::new);
  }

  List<Placed<ConfigReference>> configs(ComposeFields service) {
    return read(service.list("configs"), "config", definitions.configs(), ConfigReference::new);
  }

  /** Creates a {@link SecretReference} or a {@link ConfigReference}. */
  private interface Maker<R> {
    R make(String name, FileTarget file, ChangePolicy onChange);
  }

  private <T, R> List<Placed<R>> read(
      List<Value> items, String kind, Map<String, Definition<T>> defined, Maker<R> maker) {
    Map<R, Value> grants = new LinkedHashMap<>();
    for (Value item : items) {
      ComposeFields fields = item.isMapping() ? ComposeFields.of(item, LONG) : null;
      String source =
          fields == null ? item.text() : fields.required("source", "write the name of a " + kind);
      if (source == null) {
        continue;
      }
      Definition<T> found =
          definitions.use(
              defined,
              kind,
              source,
              fields == null ? item : fields.at("source"),
              () -> hint(item, kind, source));
      FileTarget file = fields == null ? file(item, source) : file(fields, source);
      ChangePolicy onChange =
          fields == null ? ChangePolicy.RESTART : ExtensionReader.onChange(fields);
      if (found != null && file != null) {
        R grant = item.build(() -> maker.make(found.name(), file, onChange));
        Placed.add(grants, grant, item);
      }
    }
    return Placed.all(grants);
  }

  /**
   * Returns the advice for a reference to an undefined secret or config. The advice explains the
   * stack's name prefix, which often surprises users who have created the secret themselves.
   */
  private static String hint(Value item, String kind, String source) {
    String stack = item.reading().options().stackName();
    return String.format(
        Locale.ROOT,
        "add '%ss: {%s: {file: ...}}' for one that belongs to the stack and is then called %s, or '%ss: {%s: {external: true}}' for one that exists as %s; the stack's name is put before names that are not external",
        kind,
        source,
        stack + "_" + source,
        kind,
        source,
        source);
  }

  private static @Nullable FileTarget file(Value item, String source) {
    return item.build(() -> FileTarget.of(source));
  }

  private static @Nullable FileTarget file(ComposeFields fields, String source) {

    Origins origins =
        Origins.at(fields.section())
            .put("name", fields.at(fields.has("target") ? "target" : "source"));
    return origins.build(() ->
        new FileTarget(
            fields.text("target", source),
            fields.text("uid", "0"),
            fields.text("gid", "0"),
            fields.map("mode", GrantReader::mode, FileTarget.DEFAULT_MODE)));
  }

  /**
   * Reads a file mode. Warns about a decimal number such as {@code 440}, which was probably meant
   * to be octal.
   */
  static @Nullable Integer mode(Value value) {
    return value.parse(text -> {
      int mode = Quantities.mode(text);
      if (text.matches(DECIMAL_THAT_LOOKS_OCTAL)) {
        value.warn(
            String.format(
                Locale.ROOT,
                "%s is read as a decimal number, which is %04o in octal; write 0%s if you mean octal permissions",
                text,
                mode,
                text));
      }
      return mode;
    });
  }
}
