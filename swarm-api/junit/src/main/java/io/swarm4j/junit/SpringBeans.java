package io.swarm4j.junit;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.test.context.support.DependencyInjectionTestExecutionListener;

/**
 * Checks that the beans of a Spring test use the addresses of the test's swarm. This class may be
 * loaded only if {@link OtherExtensions#HAS_SPRING} is true.
 */
final class SpringBeans {
  private static final String REMEDY =
      "put @SwarmTest on the class that has the beans, and use @Test on its methods. For a fresh swarm, write another class";
  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Set<String> INJECTIONS = Set.of("Autowired", "Inject", "Resource");

  private SpringBeans() {}

  /**
   * Returns the application context of a class, which is started if necessary, or null if the class
   * has none.
   */
  private static @Nullable ApplicationContext contextOf(Class<?> type, ExtensionContext test) {
    Object stored =
        test.getRoot().getStore(ExtensionContext.Namespace.create(SpringExtension.class)).get(type);
    return stored instanceof TestContextManager manager
            && manager.getTestExecutionListeners().stream()
                .anyMatch(DependencyInjectionTestExecutionListener.class::isInstance)
        ? manager.getTestContext().getApplicationContext()
        : null;
  }

  /**
   * Starts the application context of a Spring test, which Spring would do right after the
   * constructor.
   */
  static void load(ExtensionContext type) {
    var _ = contextOf(type.getRequiredTestClass(), type);
  }

  /**
   * Starts the application context before the swarm of a method, and adds the remedy to a failure.
   */
  static void loadWithoutProperties(ExtensionContext type, SwarmTest test) {
    try {
      load(type);
    } catch (IllegalStateException failure) {
      throw new ExtensionConfigurationException(
          "Spring's context has failed to start, and @SwarmTest on a method sets "
              + StackFile.pairs("properties", test.properties()).keySet()
              + " only after that start; if the context needs these properties, "
              + REMEDY,
          failure);
    }
  }

  /**
   * Fails a test whose beans hold another value for one of the swarm's properties.
   *
   * @param properties the properties of the annotation, with the ports filled in
   */
  static void check(ExtensionContext context, SwarmTest test, Map<String, String> properties) {
    Map<String, String> declared = StackFile.pairs("properties", test.properties());
    List<Object> instances = context.getRequiredTestInstances().getAllInstances();
    // A nested test without beans of its own uses those of an enclosing instance.
    Object user =
        instances.stream()
            .filter(SpringBeans::hasBeans)
            .reduce((_, inner) -> inner)
            .orElse(context.getRequiredTestInstance());
    ApplicationContext beans = properties.isEmpty() ? null : contextOf(user.getClass(), context);
    if (beans != null && beans.getEnvironment() instanceof ConfigurableEnvironment environment) {
      properties.forEach((name, value) -> {
        Property property = new Property(name, declared.getOrDefault(name, value), value);
        if (!property.isOverriddenIn(environment.getPropertySources())) {
          property.checkBeans(environment.getPropertySources());
          for (var parent = beans.getParent(); parent != null; parent = parent.getParent()) {
            if (parent.getEnvironment() instanceof ConfigurableEnvironment inherited) {
              property.checkBeans(inherited.getPropertySources());
            }
          }
          property.checkFields(user);
        }
      });
    }
  }

  private static boolean hasBeans(Object instance) {
    return Stream.concat(
            ReflectionSupport.findFields(
                instance.getClass(), _ -> true, HierarchyTraversalMode.TOP_DOWN)
                .stream(),
            Stream.of(instance.getClass().getDeclaredConstructors())
                .flatMap(each ->
                    Stream.<AnnotatedElement>concat(
                        Stream.of(each), Stream.of(each.getParameters()))))
        .flatMap(element -> Stream.of(element.getAnnotations()))
        .anyMatch(annotation -> INJECTIONS.contains(annotation.annotationType().getSimpleName()));
  }

  /** A property of the swarm, as the annotation declares it and with its ports filled in. */
  private record Property(String name, String declared, String value) {
    /** Prints a warning if the test overrides the property, which it may do on purpose. */
    boolean isOverriddenIn(MutablePropertySources sources) {
      Optional<PropertySource<?>> overriding =
          sources.stream()
              .takeWhile(source -> !source.getName().equals(PropertyReads.NAME))
              .filter(source ->
                  source instanceof EnumerablePropertySource && source.containsProperty(name))
              .findFirst();
      overriding.ifPresent(source ->
          StackFile.print(
              List.of(
                  "Spring takes "
                      + name
                      + " from '"
                      + source.getName()
                      + "' instead of from @SwarmTest; remove it there if the beans are to use the swarm")));
      return overriding.isPresent();
    }

    void checkBeans(MutablePropertySources sources) {
      if (sources.get(PropertyReads.NAME) instanceof PropertyReads reads
          && reads.hasMissed(name, value)) {
        Optional<String> held = reads.valueOf(name, sources);
        if (held.isEmpty() && hasPorts() && value.equals(LocalPorts.withTargetPorts(declared))) {
          // The services have their usual ports, to which a default in the code normally leads.
          StackFile.print(List.of(problem()));
        } else {
          require(held.orElse(""));
        }
      }
    }

    void checkFields(Object test) {
      for (Field field : AnnotationSupport.findAnnotatedFields(test.getClass(), Value.class)) {
        Value source = AnnotationSupport.findAnnotation(field, Value.class).orElseThrow();
        if (hasPorts() && source.value().matches("\\$\\{" + Pattern.quote(name) + "(:[^}]*)?}")) {
          ReflectionSupport.tryToReadFieldValue(field, test)
              .toOptional()
              .filter(
                  held -> held instanceof String || held instanceof Number || held instanceof URI)
              .ifPresent(held -> require(held.toString()));
        }
      }
    }

    private boolean hasPorts() {
      return !declared.equals(value);
    }

    /** Accepts the swarm's value, and any other spelling of an address with the same ports. */
    private void require(String held) {
      List<String> ports = new ArrayList<>(numbers(value));
      numbers(declared.replaceAll("\\$\\{[^}]*}", " ")).forEach(ports::remove);
      if (!held.equals(value) && !(hasPorts() && numbers(held).containsAll(ports))) {
        throw new ExtensionConfigurationException(problem());
      }
    }

    private static List<String> numbers(String text) {
      return NUMBER.matcher(text).results().map(MatchResult::group).toList();
    }

    private String problem() {
      return "Spring has read the property "
          + name
          + " before the swarm of this test set it, so the beans may use another server; "
          + REMEDY;
    }
  }
}
