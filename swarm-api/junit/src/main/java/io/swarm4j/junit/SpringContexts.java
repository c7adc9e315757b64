package io.swarm4j.junit;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;

/**
 * Makes the swarm of a test class part of the key under which Spring caches the application
 * context. Otherwise, a class could get a context that is connected to the services of another
 * swarm.
 *
 * <p>Each context also gets {@link PropertyReads}. That includes the contexts of other tests,
 * because a swarm test may receive such a context from the cache.
 *
 * <p>Spring computes that key before the swarm starts, so the key outlasts the swarm. If a later
 * swarm has the same key but other addresses, as in a rerun, {@link #discardOutdated} removes the
 * cached contexts.
 *
 * <p>Spring finds this class through {@code META-INF/spring.factories}. It may be loaded only if
 * {@link OtherExtensions#HAS_SPRING} is true.
 */
final class SpringContexts implements ContextCustomizerFactory {
  private static final Map<Object, Cached> BY_SWARM = new ConcurrentHashMap<>();

  /** The contexts that were created under one key, and the properties of their swarm. */
  private static final class Cached {
    private final Set<MergedContextConfiguration> contexts = ConcurrentHashMap.newKeySet();
    private @Nullable Map<String, String> properties;

    synchronized void use(Map<String, String> current) {
      if (properties != null && !properties.equals(current)) {
        for (MergedContextConfiguration context : List.copyOf(contexts)) {
          contexts.remove(context);
          new DefaultCacheAwareContextLoaderDelegate()
              .closeContext(context, HierarchyMode.CURRENT_LEVEL);
        }
      }
      properties = current;
    }
  }

  /** Closes the cached contexts of a test class if they belong to a swarm with other properties. */
  static void discardOutdated(Class<?> testClass, Map<String, String> properties) {
    try {
      Object swarm = keyOf(testClass);
      if (swarm != null) {
        BY_SWARM.computeIfAbsent(swarm, _ -> new Cached()).use(properties);
      }
    } catch (ExtensionConfigurationException noKey) {
      // Spring cannot have cached a context without a key.
    }
  }

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return new OfSwarm(keyOf(testClass));
  }

  private static @Nullable Object keyOf(Class<?> testClass) {
    for (Class<?> type = testClass; type != null; type = enclosingInstanceType(type)) {
      SwarmTest test = AnnotationSupport.findAnnotation(type, SwarmTest.class).orElse(null);
      if (test != null && test.shared()) {
        return SharedSwarm.key(test, type);
      } else if (test != null) {
        // Gives the test class its own Spring context only if its annotation sets properties.
        // Without properties, the application uses fixed addresses, so a cached context can connect
        // to the new swarm.
        return test.properties().length == 0 ? null : type;
      }
    }
    return null;
  }

  private static @Nullable Class<?> enclosingInstanceType(Class<?> type) {
    return Modifier.isStatic(type.getModifiers()) ? null : type.getEnclosingClass();
  }

  private record OfSwarm(@Nullable Object swarm) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      PropertyReads.install(context);
      if (swarm != null) {
        BY_SWARM.computeIfAbsent(swarm, _ -> new Cached()).contexts.add(configuration);
      }
    }
  }
}
