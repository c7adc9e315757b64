package io.swarm4j.spring;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.time.AdjustableTime;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Starts an embedded swarm with a Spring Boot application, unless the application defines its own
 * {@link Swarm} bean.
 *
 * <p>Beans of type {@link JvmImage} and {@link Program} are registered as images under their bean
 * names. Beans of type {@link Workers}, and bean methods that are annotated with {@link Singleton},
 * {@link Sharded}, {@link Cron} or {@link Job}, are declared as workers. Configure the swarm
 * through {@link SwarmProperties} and {@link SwarmCustomizer} beans. A test can move the swarm's
 * clock through a bean of type {@link AdjustableTime}.
 *
 * <p>The swarm is closed after the web server has stopped, so that requests in progress can still
 * reach their tasks. See {@code docs/embedded-orchestrator.md} in the manual.
 *
 * @since 0.2.0
 */
@AutoConfiguration
@EnableConfigurationProperties(SwarmProperties.class)
@Import(BeanWorkers.class)
public class SwarmAutoConfiguration {

  /** Creates the configuration. Spring calls this constructor. */
  public SwarmAutoConfiguration() {}

  /**
   * Builds and starts the application's embedded swarm.
   *
   * @param settings the properties under {@code swarm4j}
   * @param beans the bean factory in which images and workers are looked up
   * @param customizers the customizers, which are applied in order after the properties
   * @return the running swarm, which Spring closes with the application context
   */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  public Swarm swarm(
      SwarmProperties settings,
      ListableBeanFactory beans,
      ObjectProvider<SwarmCustomizer> customizers) {
    beans
        .getBeanProvider(ConfigurableEnvironment.class)
        .ifUnique(environment -> new PropertyCheck(environment).reject());
    Swarm.Builder builder =
        Swarm.builder()
            .name(settings.name().isBlank() ? "swarm" : settings.name())
            .managers(settings.managers())
            .workers(settings.workers())
            .publishOnLocalhost(settings.publishOnLocalhost());
    if (settings.dataDirectory() != null) {
      builder.dataDirectory(settings.dataDirectory());
    }
    if (settings.queueInMemory()) {
      builder.queueInMemory();
    }
    beans.getBeanProvider(AdjustableTime.class).ifAvailable(builder::time);
    forEachImage(beans, builder::image);
    BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, Program.class).forEach(builder::image);
    beans.getBeanProvider(Workers.class).orderedStream().forEach(builder::declare);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    TrainingRun training = TrainingRun.of(beans);
    if (training != null) {
      // A training run builds an image, where there is no container engine.
      return training.start(directory -> builder.dataDirectory(directory).start(), Swarm::close);
    }
    Swarm swarm = (settings.docker() ? builder.docker() : builder).start();
    if (settings.detach()) {
      beans.getBean(SwarmDetacher.class).detachAtEnd(swarm);
    }
    return swarm;
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static SwarmDetacher swarmDetacher() {
    return new SwarmDetacher();
  }

  /** Passes each {@link JvmImage} bean to {@code register}, together with its bean name. */
  static void forEachImage(ListableBeanFactory beans, BiConsumer<String, JvmImage> register) {
    for (String name : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, JvmImage.class)) {
      addImage(register, beans, name);
    }
  }

  /**
   * Registers one image bean. The bean is created now if possible, so that Spring destroys it after
   * the swarm. If the bean depends on the swarm, directly or indirectly, it is looked up when its
   * first task starts instead.
   */
  private static void addImage(
      BiConsumer<String, JvmImage> register, ListableBeanFactory beans, String name) {
    try {
      // Skips the bean if its bean method returned null.
      if (beans.getBean(name) instanceof JvmImage image) {
        register.accept(name, image);
      }
    } catch (BeanCreationException failed) {
      if (!(failed.getMostSpecificCause() instanceof BeanCurrentlyInCreationException)) {
        throw failed;
      }
      Supplier<JvmImage> later = SingletonSupplier.of(() -> beans.getBean(name, JvmImage.class));
      register.accept(name, task -> later.get().run(task));
    }
  }
}
