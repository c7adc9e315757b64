package io.swarm4j.junit;

import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Makes the swarm of a test class part of the key under which Spring caches the application
 * context. Otherwise, a class could get a context that is connected to the services of another
 * swarm.
 *
 * <p>Each context also gets {@link PropertyReads}. That includes the contexts of other tests,
 * because a swarm test may receive such a context from the cache.
 *
 * <p>Only Spring loads this class, through {@code META-INF/spring.factories}.
 */
final class SpringContexts implements ContextCustomizerFactory {

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    for (Class<?> type = testClass; type != null; type = enclosingInstanceType(type)) {
      SwarmTest test = AnnotationSupport.findAnnotation(type, SwarmTest.class).orElse(null);
      if (test != null && test.shared()) {
        return new OfSwarm(SharedSwarm.key(test, type));
      } else if (test != null) {
        // Gives the test class its own Spring context only if its annotation sets properties.
        // Without properties, the application uses fixed addresses, so a cached context can connect
        // to the new swarm.
        return new OfSwarm(test.properties().length == 0 ? null : type);
      }
    }
    return new OfSwarm(null);
  }

  private static @Nullable Class<?> enclosingInstanceType(Class<?> type) {
    return Modifier.isStatic(type.getModifiers()) ? null : type.getEnclosingClass();
  }

  private record OfSwarm(@Nullable Object swarm) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      PropertyReads.install(context);
    }
  }
}
