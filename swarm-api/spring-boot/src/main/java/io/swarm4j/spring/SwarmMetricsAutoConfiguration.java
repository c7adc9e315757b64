package io.swarm4j.spring;

import io.swarm4j.Swarm;
import io.swarm4j.micrometer.SwarmMetrics;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Adds the swarm's metrics to a Spring Boot application if {@code swarm-micrometer} is on the class
 * path.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(name = "io.swarm4j.micrometer.SwarmMetrics")
@ConditionalOnBean(Swarm.class)
public class SwarmMetricsAutoConfiguration {

  /** Creates the configuration. Spring calls this constructor. */
  public SwarmMetricsAutoConfiguration() {}

  /**
   * Creates the meter binder for the swarm, which Spring Boot binds to the application's meter
   * registries.
   *
   * @param swarm the application's swarm
   * @return the meter binder
   */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  public SwarmMetrics swarmMetrics(Swarm swarm) {
    return new SwarmMetrics(swarm);
  }
}
