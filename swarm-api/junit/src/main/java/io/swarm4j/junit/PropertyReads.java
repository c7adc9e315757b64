package io.swarm4j.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * The system properties of a Spring context, which records the values that the context has read
 * while it started or created a singleton. A bean keeps such a value, whereas code that reads a
 * property on each use gets the current value. This class is thread-safe.
 */
final class PropertyReads extends PropertiesPropertySource {
  static final String NAME = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

  /** The first value that was read under each name, which is empty if the property was not set. */
  private final Map<String, Optional<String>> reads = new ConcurrentHashMap<>();

  private final Map<String, String> atStart = new HashMap<>();
  private volatile boolean started;

  private PropertyReads(Map<String, Object> properties) {
    super(NAME, properties);
    System.getProperties().forEach((key, value) -> atStart.put(key.toString(), value.toString()));
  }

  static void install(ConfigurableApplicationContext context) {
    MutablePropertySources sources = context.getEnvironment().getPropertySources();
    if (sources.get(NAME) instanceof PropertiesPropertySource original) {
      PropertyReads reads = new PropertyReads(original.getSource());
      sources.replace(NAME, reads);
      context.addApplicationListener(event -> {
        if (event instanceof ContextRefreshedEvent) {
          reads.started = true;
        }
      });
    }
  }

  @Override
  public @Nullable Object getProperty(String key) {
    Object value = super.getProperty(key);
    if (!reads.containsKey(key) && (!started || isCreatingSingleton())) {
      reads.putIfAbsent(key, Optional.ofNullable(value).map(Object::toString));
    }
    return value;
  }

  private static boolean isCreatingSingleton() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("getSingleton")));
  }

  /**
   * Returns whether the context has read a property at a time when it did not have the given value.
   */
  boolean hasMissed(String property, String value) {
    if (value.equals(atStart.get(property))) {
      return false;
    }
    String wanted = relaxed(property);
    List<Optional<String>> values =
        reads.entrySet().stream()
            .filter(read -> relaxed(read.getKey()).equals(wanted))
            .map(Map.Entry::getValue)
            .toList();
    return values.isEmpty() ? isInBoundMap(wanted) : !values.contains(Optional.of(value));
  }

  /**
   * Checks for a read of a prefix and of nothing below it, which is how Spring Boot binds a map.
   */
  private boolean isInBoundMap(String property) {
    List<String> names = reads.keySet().stream().map(PropertyReads::relaxed).toList();
    return names.stream()
        .filter(prefix -> prefix.contains(".") && property.startsWith(prefix + "."))
        .anyMatch(prefix -> names.stream().noneMatch(other -> other.startsWith(prefix + ".")));
  }

  /**
   * Returns the value that the beans got for a property, or an empty result if it is a default in
   * their code.
   */
  Optional<String> valueOf(String property, MutablePropertySources sources) {
    // Spring looks up the whole text of a placeholder such as ${db.port:6379} before its name.
    Stream<String> inPlaceholders =
        reads.keySet().stream()
            .filter(key -> key.startsWith(property + ":"))
            .map(key -> key.substring(property.length() + 1));
    Stream<String> inFiles =
        sources.stream()
            .dropWhile(each -> !each.getName().equals(NAME))
            .skip(1)
            .flatMap(each -> Stream.ofNullable(each.getProperty(property)))
            .map(Object::toString);
    return reads
        .getOrDefault(property, Optional.empty())
        .or(() -> Stream.concat(inFiles, inPlaceholders).findFirst());
  }

  /** Removes the differences that Spring Boot ignores in the name of a property. */
  private static String relaxed(String property) {
    return property.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }
}
