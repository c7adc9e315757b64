package io.swarm4j.spring;

import io.swarm4j.model.internal.NameSuggestions;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds misspelt or misplaced Swarm4J properties, and suggests the closest valid name. Spring's own
 * check for unknown properties is not used, because it would print their values, and one of those
 * may be a secret.
 */
final class PropertyCheck {
  private static final String ROOT = "swarm4j";
  private static final String CLUSTER = "cluster.";

  /** The names of all properties below {@code swarm4j}, without that prefix. */
  static final List<String> KNOWN =
      Stream.of(
              names("", SwarmProperties.class),
              names("", WorkerProperties.class),
              names(CLUSTER, ClusterProperties.class))
          .flatMap(names -> names)
          .toList();

  private static final Set<String> SWITCHES =
      Set.of("enabled", "workers.enabled", "scheduling.enabled");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+}");

  private final Environment environment;
  private final Map<String, Unread> unread = new LinkedHashMap<>();

  /**
   * A property that has no effect because nothing reads it.
   *
   * @param meant the closest valid name without the prefix {@code swarm4j.}, or null if no name is
   *     close
   * @param ours whether the property is certainly meant for Swarm4J, and not for the application or
   *     another program
   */
  private record Unread(String name, @Nullable String meant, boolean ours) {
    @Override
    public String toString() {
      return "unknown property "
          + name
          + (meant == null
              ? "; give a property of your own another prefix"
              : "; did you mean " + ROOT + "." + meant + "?");
    }
  }

  PropertyCheck(Environment environment) {
    this.environment = environment;
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        Object origin = source.getUnderlyingSource();
        boolean variables = origin instanceof SystemEnvironmentPropertySource;
        boolean system =
            origin instanceof PropertySource<?> named
                && named
                    .getName()
                    .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        for (ConfigurationPropertyName name : names) {
          Unread found = check(name, variables, variables || system);
          if (found != null) {
            unread.putIfAbsent(found.name, found);
          }
        }
      }
    }
  }

  private static Stream<String> names(String prefix, Class<? extends Record> type) {
    return Stream.of(type.getRecordComponents())
        .map(RecordComponent::getName)
        .map(name -> prefix + name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT));
  }

  private static @Nullable Unread check(
      ConfigurationPropertyName name, boolean variable, boolean fromSystem) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < name.getNumberOfElements(); i++) {
      if (!name.isNumericIndex(i)) {
        words.add(name.getElement(i, Form.DASHED));
      }
    }
    int root = words.indexOf(ROOT);
    if (root < 0 || (root > 0 && !words.getFirst().equals("spring"))) {
      return outsideOfRoot(words, fromSystem);
    } else if (root == words.size() - 1) {
      return null;
    }
    String key = String.join(".", words.subList(root + 1, words.size()));
    if (root == 0 && KNOWN.stream().anyMatch(known -> binds(key, known, variable))) {
      return null;
    }
    Optional<String> meant =
        SWITCHES.contains(key) ? Optional.of("run-workers") : NameSuggestions.setting(key, KNOWN);
    boolean ours = !fromSystem || meant.isPresent();
    if (meant.isEmpty() && key.contains(".")) {
      // Searches for a similar known property again, without the first segment of the key. The user
      // may have nested the property one level too deep.
      meant = NameSuggestions.setting(key.substring(key.indexOf('.') + 1), KNOWN);
    }
    return meant.isPresent() || !fromSystem
        ? new Unread(String.join(".", words), meant.orElse(null), ours)
        : null;
  }

  /**
   * Detects a cluster property whose name has the wrong prefix. Either the prefix {@code swarm4j}
   * is misspelt, or it is nested under another key, for example because of wrong YAML indentation.
   * A match is not certain, because the property could also belong to the application. Returns null
   * if the name matches no cluster property.
   */
  private static @Nullable Unread outsideOfRoot(List<String> words, boolean fromSystem) {
    for (int i = 0; i < words.size() - 1; i++) {
      String word = words.get(i);
      if (word.equals("swarm") || NameSuggestions.of(word, List.of(ROOT)).isPresent()) {
        String key = String.join(".", words.subList(i + 1, words.size()));
        boolean bound = i == 0 && NameSuggestions.normalize(word).equals(ROOT);
        return KNOWN.stream()
            .filter(known -> !bound && known.startsWith(CLUSTER) && binds(key, known, fromSystem))
            .findFirst()
            .map(known -> new Unread(String.join(".", words), known, false))
            .orElse(null);
      }
    }
    return null;
  }

  /**
   * Checks whether Spring binds a key to a known property. In the name of an environment variable,
   * an underscore can stand for a hyphen as well as for a dot.
   */
  private static boolean binds(String key, String known, boolean variable) {
    return key.replace("-", "").equals(known.replace("-", ""))
        || (variable && key.equals(known.replace('-', '.')));
  }

  /** Fails the start if a property of Swarm4J is unknown, or has a placeholder without a value. */
  void reject() {
    List<String> faults = new ArrayList<>();
    unread.values().stream().filter(Unread::ours).map(Unread::toString).forEach(faults::add);
    // A former secret may stay in that list until the cluster has replaced it.
    KNOWN.stream()
        .filter(name -> !name.endsWith("accepted-secrets"))
        .forEach(name -> unsetVariable(ROOT + "." + name).ifPresent(faults::add));
    if (!faults.isEmpty()) {
      throw new IllegalStateException(String.join("\n", faults));
    }
  }

  /** Logs a warning for each property that resembles one of Swarm4J, but may belong to others. */
  void warn() {
    unread.values().forEach(each -> LoggerFactory.getLogger(PropertyCheck.class).warn("{}", each));
  }

  /** Describes a placeholder without a value, which Spring Boot binds as literal text. */
  private Optional<String> unsetVariable(String property) {
    String value =
        Binder.get(environment)
            .bind(property, Bindable.of(String.class), new IgnoreErrorsBindHandler())
            .orElse("");
    return PLACEHOLDER
        .matcher(value)
        .results()
        .findFirst()
        .map(MatchResult::group)
        // A part of a real secret could look like a placeholder.
        .map(found -> property.contains("secret") && !found.equals(value) ? "a placeholder" : found)
        .map(found ->
            property
                + " contains "
                + found
                + " as literal text, because that variable is not set; set the variable, or give the placeholder a default");
  }
}
