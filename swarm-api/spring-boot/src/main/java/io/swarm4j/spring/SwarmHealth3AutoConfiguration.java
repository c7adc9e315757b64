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

/** The swarm's part of the application's health, in Spring Boot 3. */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
@ConditionalOnBean(Swarm.class)
@ConditionalOnProperty(name = "management.health.swarm.enabled", matchIfMissing = true)
public class SwarmHealth3AutoConfiguration {
  @Autowired(required = false)
  private ClusterTroubles troubles = ClusterTroubles.NONE;

  /** For Spring. */
  public SwarmHealth3AutoConfiguration() {}

  /** Is called for each request for the application's health. */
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
