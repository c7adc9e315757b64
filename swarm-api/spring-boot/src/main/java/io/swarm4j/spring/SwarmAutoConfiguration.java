package io.swarm4j.spring;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Starts a swarm with the application, unless that has one of its own. Beans of type {@link
 * JvmImage} and {@link Program} are its images, by the names of the beans; it declares the
 * annotated methods of beans, and beans of type {@link Workers}. It ends after the web server, so
 * that open requests still find their tasks.
 */
@AutoConfiguration
@EnableConfigurationProperties(SwarmProperties.class)
@Import(BeanWorkers.class)
public class SwarmAutoConfiguration {

  /** For Spring. */
  public SwarmAutoConfiguration() {}

  /** The application's swarm, running. */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  public Swarm swarm(
      SwarmProperties settings,
      ListableBeanFactory beans,
      ObjectProvider<SwarmCustomizer> customizers) {
    if (!BeanWorkers.hasMember(beans)) {
      beans
          .getBeanProvider(ConfigurableEnvironment.class)
          .ifUnique(environment -> new PropertyCheck(environment).refuseWhenAlone());
    }
    Swarm.Builder builder =
        Swarm.builder()
            .name(settings.name().isBlank() ? "swarm" : settings.name())
            .managers(settings.managers())
            .workers(settings.workers())
            .publishOnLocalhost(settings.publishOnLocalhost());
    if (settings.dataDirectory() != null) {
      builder.dataDirectory(settings.dataDirectory());
    }
    forEachImage(beans, builder::image);
    BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, Program.class).forEach(builder::image);
    beans.getBeanProvider(Workers.class).orderedStream().forEach(builder::declare);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.start();
  }

  /** Hands each bean that is an image to {@code register}, with its name. */
  static void forEachImage(ListableBeanFactory beans, BiConsumer<String, JvmImage> register) {
    for (String name : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, JvmImage.class)) {
      addImage(register, beans, name);
    }
  }

  /**
   * Makes the bean now if that is possible, so that Spring destroys it after the swarm. A bean that
   * needs the swarm, directly or through others, is looked up when a task starts.
   */
  private static void addImage(
      BiConsumer<String, JvmImage> register, ListableBeanFactory beans, String name) {
    try {
      if (beans.getBean(name) instanceof JvmImage image) { // a bean method may return null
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
