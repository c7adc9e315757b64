package io.swarm4j.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.util.FileSystemUtils;

/**
 * Gives the application a throwaway swarm if Spring halts the JVM after creating the beans, as in a
 * training run for class data sharing. An image that is built from such a run must contain no
 * identity or state, and the run must not join a cluster.
 *
 * <p>Spring destroys no bean before it halts. This bean is therefore registered last, and removes
 * the swarm in the last callback before the halt.
 */
final class TrainingRun implements SmartInitializingSingleton, DisposableBean {
  private static final String BEAN = "swarmTrainingRun";

  private final List<Runnable> closers = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();

  static void registerIfRequested(ConfigurableListableBeanFactory beans) {
    String exit = SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME);
    if (DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(exit)
        && beans instanceof BeanDefinitionRegistry registry) {
      registry.registerBeanDefinition(
          BEAN, new RootBeanDefinition(TrainingRun.class, TrainingRun::new));
    }
  }

  /** Returns the application's training run, or null if the application starts normally. */
  static @Nullable TrainingRun of(ListableBeanFactory beans) {
    return beans.containsBeanDefinition(BEAN) ? beans.getBean(BEAN, TrainingRun.class) : null;
  }

  /** Starts a swarm or a node in a temporary directory. */
  <T> T start(Function<Path, T> start, Consumer<T> close) {
    LoggerFactory.getLogger(TrainingRun.class)
        .info("spring.context.exit is set, so this swarm is temporary and joins no cluster");
    try {
      Path directory = Files.createTempDirectory("swarm4j-training");
      directories.add(directory);
      T started = start.apply(directory);
      closers.add(() -> close.accept(started));
      return started;
    } catch (IOException failed) {
      throw new UncheckedIOException("a training run needs a writable java.io.tmpdir", failed);
    }
  }

  @Override
  public void afterSingletonsInstantiated() {
    destroy();
  }

  @Override
  public void destroy() {
    closers.forEach(Runnable::run);
    closers.clear();
    directories.forEach(directory -> FileSystemUtils.deleteRecursively(directory.toFile()));
  }
}
