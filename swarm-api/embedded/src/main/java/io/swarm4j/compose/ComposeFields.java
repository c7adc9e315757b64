package io.swarm4j.compose;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.compose.Vocabulary.Treatment;
import io.swarm4j.model.Fault.Code;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A section of a compose file with a fixed set of keys, such as {@code healthcheck}.
 *
 * <p>Keys that the section's {@link Vocabulary} does not declare are reported when the section is
 * opened. Keys that begin with {@code x-} are ignored, unless they look like a misspelled or
 * misplaced Swarm4J extension.
 */
final class ComposeFields {
  private final Value section;
  private final Vocabulary vocabulary;
  private final Map<String, Value> values = new LinkedHashMap<>();

  private ComposeFields(Value section, Vocabulary vocabulary) {
    this.section = section;
    this.vocabulary = vocabulary;
  }

  /**
   * Opens a section and reports its unknown keys. If the value is not a mapping, records an error
   * and returns an empty section.
   */
  static ComposeFields of(Value section, Vocabulary vocabulary) {
    ComposeFields fields = new ComposeFields(section, vocabulary);
    if (section.node() instanceof Yaml.Mapping mapping) {
      mapping.forEach(fields::add);
    } else {
      section.mapping(); // This call records the error that the value is not a mapping.
    }
    return fields;
  }

  /** Opens a section that may have no value, such as a network without settings. */
  static ComposeFields optional(Value section, Vocabulary vocabulary) {
    return section.isNull() ? empty(section, vocabulary) : of(section, vocabulary);
  }

  /**
   * Returns an empty section of a compose file. Errors about the section are reported at the file
   * position of {@code section}.
   */
  static ComposeFields empty(Value section, Vocabulary vocabulary) {
    return new ComposeFields(section, vocabulary);
  }

  /**
   * Opens the nested section under {@code key}, or returns an empty section if the key is absent. A
   * key without a value is an error.
   */
  ComposeFields child(String key, Vocabulary keys) {
    Value value = get(key);
    return value == null ? empty(at(key), keys) : of(value, keys);
  }

  /**
   * Opens the nested section under {@code key}, or returns an empty section if the key is absent or
   * has no value.
   */
  ComposeFields optionalChild(String key, Vocabulary keys) {
    Value value = values.get(key);
    return value == null || value.isNull() ? empty(at(key), keys) : of(value, keys);
  }

  private void add(String key, Yaml.Entry entry) {
    ReadContext reading = section.reading();
    if (!vocabulary.knows(key) && ExtensionKeys.isExtension(key)) {
      checkExtension(key, entry);
      return;
    }
    Vocabulary.Rule rule = vocabulary.rule(key);
    Treatment treatment = reading.isProject() ? rule.inProject() : rule.inStack();
    Value value = section.child(key, entry);
    if (treatment == Treatment.READ || (treatment == Treatment.TRANSLATED && !reading.strict())) {
      values.put(key, value);
      return;
    }
    ComposeFault report = report(key, entry, rule);
    switch (treatment) {
      case ENGINE -> {
        if (!value.isUnset()) {
          values.put(key, value);
          reading.needs(Need.CONTAINER, report);
        }
      }
      case SKIPPED -> {
        if (reading.strict()) {
          reading.fault(report);
        }
      }
      case OF_COMPOSE, APPLIED -> {
        if (value.isUnset()) {
          reading.drop(report);
        } else {
          reading.needs(treatment == Treatment.APPLIED ? Need.UNSUPPORTED : Need.COMPOSE, report);
        }
      }
      case REFUSED -> reading.reject(report);
      case READ, TRANSLATED, IGNORED -> reading.drop(report);
    }
  }

  private ComposeFault report(String key, Yaml.Entry entry, Vocabulary.Rule rule) {
    if (rule.remedy().isEmpty()) {
      return new ComposeFault(
          entry.mark(),
          Code.INVALID,
          section.under(key),
          key,
          "unknown key" + UnusualSpaces.hint(key) + suggestionFor(key));
    }
    boolean needsCompose =
        !section.reading().isProject()
            && rule.inStack() == Treatment.REFUSED
            && (rule.inProject() == Treatment.READ || rule.inProject() == Treatment.ENGINE);
    return new ComposeFault(
        entry.mark(),
        Code.UNSUPPORTED,
        section.under(key),
        key,
        rule.remedy() + (needsCompose ? ServiceKeys.OR_COMPOSE : ""));
  }

  /**
   * Warns about an {@code x-} key that looks like a misspelled or misplaced Swarm4J extension. This
   * is normally not an error, because the key may be the user's own. In strict mode, a misspelled
   * or misplaced {@code x-hold} is an error, because updates would otherwise roll out without
   * waiting for their jobs, canaries or approval.
   */
  private void checkExtension(String key, Yaml.Entry entry) {
    Optional<String> meant =
        entry.anchored() || vocabulary.rules().containsKey(key)
            ? Optional.empty()
            : ExtensionKeys.suggestedPath(key);
    if (meant.isEmpty()) {
      return;
    }
    String advice = "; did you mean " + meant.get() + "?";
    if (ExtensionKeys.resembles(key, ExtensionReader.HOLD)
        && entry.value() instanceof Yaml.Mapping hold
        && hold.entries().keySet().stream().anyMatch(ExtensionReader.HOLD_KEYS::knows)) {
      section
          .reading()
          .drop(
              new ComposeFault(
                  entry.mark(),
                  Code.INVALID,
                  section.under(key),
                  key,
                  "the key is misspelled or misplaced, so releases are not held" + advice));
    } else {
      section
          .reading()
          .warn(entry.mark(), section.under(key), "the key has no effect here" + advice);
    }
  }

  private String suggestionFor(String key) {
    return vocabulary
        .nearest(key)
        .or(() -> ExtensionKeys.suggestedPath(key))
        .map(near -> "; did you mean " + near + "?")
        .orElse("; remove it, or begin it with x- to have it ignored");
  }

  /** Returns the whole YAML mapping whose fields this object reads. */
  Value section() {
    return section;
  }

  /** Returns whether the section contains the key. */
  boolean has(String key) {
    return values.containsKey(key);
  }

  /** Returns the values of all keys in this section except the given keys. */
  List<Value> others(String... keys) {
    return values.entrySet().stream()
        .filter(entry -> !List.of(keys).contains(entry.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /**
   * Returns the value under {@code key}, or null if the key is absent. If the key is present
   * without a value, records an error and returns null.
   */
  @Nullable Value get(String key) {
    if (!vocabulary.knows(key) && !vocabulary.rules().containsKey(key)) {
      throw new IllegalStateException(
          "the vocabulary of this section does not declare the key " + key);
    }
    Value value = values.get(key);
    if (value != null && value.isNull()) {
      value.fault(Code.MISSING, "", "the key has no value; write one or remove the key");
      return null;
    }
    return value;
  }

  /**
   * Returns the value under {@code key} for use as the position of an error. If the key is absent,
   * returns a placeholder that has the key's path and the section's position.
   */
  Value at(String key) {
    Value value = values.get(key);
    return value != null
        ? value
        : new Value(section.reading(), section.node(), section.mark(), section.under(key));
  }

  /**
   * Converts the value under {@code key}. Returns null if the key is absent or its value is
   * invalid.
   */
  <T> @Nullable T map(String key, Function<Value, @Nullable T> conversion) {
    Value value = get(key);
    return value == null ? null : conversion.apply(value);
  }

  /** Converts the value under {@code key}, or returns a default if it is absent or invalid. */
  <T> T map(String key, Function<Value, @Nullable T> conversion, T otherwise) {
    return Objects.requireNonNullElse(map(key, conversion), otherwise);
  }

  String text(String key, String otherwise) {
    return map(key, Value::text, otherwise);
  }

  /** Records the error that a key contradicts the rest of this section. */
  void contradicts(String key, String message) {
    at(key).fault(Code.CONTRADICTION, "", message);
  }

  /**
   * Converts the value under {@code key} and passes the result to {@code consumer}. Does nothing if
   * the key is absent or the conversion returns null.
   */
  <T> void ifPresent(
      String key, Function<Value, @Nullable T> conversion, Consumer<? super T> consumer) {
    T converted = map(key, conversion);
    if (converted != null) {
      consumer.accept(converted);
    }
  }

  @Nullable String text(String key) {
    return map(key, Value::text);
  }

  /**
   * Returns the text under a required key. If the key is absent or has no value, records an error
   * and returns null.
   *
   * @param remedy the advice that the error message gives if the key is absent
   */
  @Nullable String required(String key, String remedy) {
    if (!has(key)) {
      String mend =
          misspelt(key).map(found -> "write it instead of '" + found + "'").orElse(remedy);
      section.fault(Code.MISSING, "", "'" + key + "' is missing; " + mend);
      return null;
    }
    return text(key);
  }

  /** Returns an unknown key of this section that is probably a misspelling of {@code key}. */
  private Optional<String> misspelt(String key) {
    return section.node() instanceof Yaml.Mapping mapping
        ? mapping.entries().keySet().stream()
            .filter(found -> !vocabulary.knows(found))
            .filter(found -> vocabulary.nearest(found).filter(key::equals).isPresent())
            .findFirst()
        : Optional.empty();
  }

  boolean bool(String key) {
    return Boolean.TRUE.equals(map(key, Value::bool));
  }

  @Nullable Duration duration(String key) {
    return map(key, Value::duration);
  }

  List<Value> list(String key) {
    return map(key, Value::list, List.of());
  }

  List<String> texts(String key) {
    return map(key, Value::texts, List.of());
  }

  List<String> textsOrOne(String key) {
    return map(key, Value::textsOrOne, List.of());
  }

  Map<String, String> textMap(String key) {
    return map(key, Value::textMap, Map.of());
  }

  /**
   * Returns the entries of the mapping under {@code key}, whose own keys the user chooses. Returns
   * an empty map if the key is absent.
   */
  Map<String, Value> mapping(String key) {
    return map(key, Value::mapping, Map.of());
  }
}
