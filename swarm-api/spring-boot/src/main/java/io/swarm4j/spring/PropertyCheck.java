package io.swarm4j.spring;

import io.swarm4j.model.internal.NameSuggestions;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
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
  private final Set<Unread> misplacedMembers = new LinkedHashSet<>();

  /**
   * A property that has no effect because nothing reads it.
   *
   * @param meant the closest valid name without the prefix {@code swarm4j.}, or null if no name is
   *     close
   * @param fromSystem whether the property comes from an environment variable or a system property,
   *     which may be meant for other programs
   */
  private record Unread(String name, @Nullable String meant, boolean fromSystem) {
    @Override
    public String toString() {
      return "unknown property "
          + name
          + (meant == null ? "" : "; did you mean " + ROOT + "." + meant + "?");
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
            boolean ours = found.name.matches("(spring\\.(.*\\.)?)?" + ROOT + "\\..*");
            if (ours && namesOtherMembers(found, name, source, environment)) {
              misplacedMembers.add(found);
            }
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
    if (root < 0 || (root > 0 && !words.get(0).equals("spring"))) {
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
    if (meant.isEmpty() && key.contains(".")) {
      // Searches for a similar known property again, without the first segment of the key. The user
      // may have nested the property one level too deep.
      meant = NameSuggestions.setting(key.substring(key.indexOf('.') + 1), KNOWN);
    }
    return meant.isPresent() || !fromSystem
        ? new Unread(String.join(".", words), meant.orElse(null), fromSystem)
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
            .map(known -> new Unread(String.join(".", words), known, fromSystem))
            .orElse(null);
      }
    }
    return null;
  }

  /**
   * Checks whether a misspelled property was meant to identify the other members of the cluster.
   * This is the case if its value is a DNS name, or a list of at least two addresses. A list with
   * only one member does not count, because ignoring that list does no harm.
   */
  private static boolean namesOtherMembers(
      Unread found,
      ConfigurationPropertyName name,
      ConfigurationPropertySource source,
      Environment environment) {
    boolean list = "cluster.members".equals(found.meant);
    boolean dns = "cluster.dns-name".equals(found.meant) && found.name.contains("dns");
    ConfigurationProperty property = list || dns ? source.getConfigurationProperty(name) : null;
    if (property == null) {
      return false;
    }
    String value = environment.resolvePlaceholders(property.getValue().toString());
    return dns ? !value.isBlank() : value.contains(",") || name.toString().endsWith("[1]");
  }

  /**
   * Checks whether Spring binds a key to a known property. In the name of an environment variable,
   * an underscore can stand for a hyphen as well as for a dot.
   */
  private static boolean binds(String key, String known, boolean variable) {
    return key.replace("-", "").equals(known.replace("-", ""))
        || (variable && key.equals(known.replace('-', '.')));
  }

  /**
   * Fails the start if there is an unknown property under {@code swarm4j.cluster}, because such a
   * mistake could leave a member running outside its cluster.
   */
  void rejectUnknownClusterProperties() {
    refuse(
        unread.values().stream()
            .filter(each -> !each.fromSystem && each.name.startsWith(ROOT + "." + CLUSTER)),
        "");
  }

  /**
   * Throws if a misspelt or misplaced property lists other cluster members. This method is called
   * before a standalone swarm starts. Such a property shows that the application was meant to join
   * a cluster instead.
   */
  void rejectMisplacedMembers() {
    refuse(
        misplacedMembers.stream().filter(each -> !each.name.startsWith(ROOT + "." + CLUSTER)),
        " As it is, each copy of the application would be a swarm of its own, and run all singletons.");
  }

  private static void refuse(Stream<Unread> properties, String consequence) {
    List<String> faults = properties.map(Unread::toString).toList();
    if (!faults.isEmpty()) {
      throw new IllegalStateException(String.join("\n", faults) + consequence);
    }
  }

  /**
   * Logs a warning for each unknown property. These are not errors, because the application may use
   * such properties itself, for example in placeholders.
   */
  void warn() {
    unread.values().forEach(each -> LoggerFactory.getLogger(PropertyCheck.class).warn("{}", each));
    KNOWN.forEach(name -> warnOfUnsetVariable(ROOT + "." + name));
  }

  /** Warns of a placeholder without a value, which Spring Boot binds as literal text. */
  private void warnOfUnsetVariable(String property) {
    String value =
        Binder.get(environment)
            .bind(property, Bindable.of(String.class), new IgnoreErrorsBindHandler())
            .orElse("");
    Matcher placeholder = PLACEHOLDER.matcher(value);
    if (placeholder.find()) {
      // A part of a real secret could look like a placeholder.
      boolean hidden = property.contains("secret") && !placeholder.group().equals(value);
      LoggerFactory.getLogger(PropertyCheck.class)
          .warn(
              "{} contains {} as literal text, because that variable is not set; set the variable,"
                  + " or give the placeholder a default",
              property,
              hidden ? "a placeholder" : placeholder.group());
    }
  }
}
