package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Checks that no bean of the application is silently ignored, regardless of the order in which
 * Spring creates the beans.
 */
class SwarmAutoConfigurationTest {
  private static final JvmImage IDLE = task -> task.awaitStop();

  record Scaler(Swarm swarm) {}

  static class Plain {
    @Bean
    JvmImage worker() {
      return IDLE;
    }
  }

  static class NeedsTheSwarm {
    @Bean
    JvmImage worker(Swarm swarm) {
      return IDLE;
    }
  }

  static class NeedsItThroughAnother {
    @Bean
    Scaler scaler(Swarm swarm) {
      return new Scaler(swarm);
    }

    @Bean
    @Lazy
    JvmImage worker(Scaler scaler) {
      return IDLE;
    }
  }

  static class Unchanged {
    @Bean
    Program worker() {
      return Program.command("sleep", "600");
    }
  }

  static class Broken {
    @Bean
    @Lazy
    JvmImage worker() {
      throw new IllegalStateException("no database");
    }
  }

  static class CustomizerNeedsTheSwarm {
    @Bean
    SwarmCustomizer customizer(Swarm swarm) {
      return builder -> {};
    }
  }

  private static AnnotationConfigApplicationContext context(Class<?>... configurations) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setAllowCircularReferences(false); // This is Spring Boot's default.
    context.register(configurations);
    return context;
  }

  private static void assertWorkerRuns(AnnotationConfigApplicationContext context) {
    try (context) {
      context.refresh();
      Swarm swarm = context.getBean(Swarm.class);
      swarm.services().create(ServiceSpec.of("worker", "worker"));
      assertThat(swarm.services().await("worker", Duration.ofMinutes(1)).isConverged()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {Plain.class, NeedsTheSwarm.class, NeedsItThroughAnother.class, Unchanged.class})
  void eachBeanOfTheTypeIsAnImage(Class<?> application) {
    assertWorkerRuns(context(application, SwarmAutoConfiguration.class));
    assertWorkerRuns(context(SwarmAutoConfiguration.class, application));
  }

  @Test
  void soIsABeanOfTheParentContext() {
    try (var parent = new AnnotationConfigApplicationContext(Plain.class)) {
      AnnotationConfigApplicationContext child = context(SwarmAutoConfiguration.class);
      child.setParent(parent);
      assertWorkerRuns(child);
    }
  }

  @Test
  void anImageThatCannotBeMadeFailsTheStart() {
    assertThatThrownBy(context(SwarmAutoConfiguration.class, Broken.class)::refresh)
        .hasRootCauseMessage("no database");
  }

  @Test
  void aCustomizerThatNeedsTheSwarmFailsTheStartAsACircle() {
    assertThatThrownBy(
            context(SwarmAutoConfiguration.class, CustomizerNeedsTheSwarm.class)::refresh)
        .hasRootCauseInstanceOf(BeanCurrentlyInCreationException.class);
    assertThatThrownBy(
            context(CustomizerNeedsTheSwarm.class, SwarmAutoConfiguration.class)::refresh)
        .hasRootCauseInstanceOf(BeanCurrentlyInCreationException.class);
  }
}
