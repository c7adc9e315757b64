package io.swarm4j.spring;

import io.swarm4j.Swarm;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/**
 * Adds a health indicator for the swarm to a Spring Boot 3 application. Set {@code
 * management.health.swarm.enabled} to false to disable the indicator.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
@ConditionalOnBean(Swarm.class)
@ConditionalOnProperty(name = "management.health.swarm.enabled", matchIfMissing = true)
public class SwarmHealth3AutoConfiguration {
  @Autowired(required = false)
  private ClusterTroubles troubles = ClusterTroubles.NONE;

  /** Creates the configuration. Spring calls this constructor. */
  public SwarmHealth3AutoConfiguration() {}

  /**
   * Creates the health indicator. It reports the swarm as down if the cluster member has a problem,
   * if a service has no ready task, or if a published port is not open.
   *
   * @param swarm the application's swarm
   * @return an indicator that checks the swarm on each health request
   */
  @Bean
  @ConditionalOnMissingBean(name = "swarmHealthIndicator")
  public HealthIndicator swarmHealthIndicator(Swarm swarm) {
    return () -> {
      SwarmCondition condition = SwarmCondition.of(swarm, troubles.now());
      Health.Builder health = condition.up() ? Health.up() : Health.down();
      return health.withDetails(condition.details()).build();
    };
  }
}
