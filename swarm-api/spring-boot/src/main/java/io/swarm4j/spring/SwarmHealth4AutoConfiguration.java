package io.swarm4j.spring;

import io.swarm4j.Swarm;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;

/**
 * Adds indicators for the health, the readiness and the liveness of the swarm to a Spring Boot 4
 * application. Set {@code management.health.swarm.enabled} to false to disable them.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(Swarm.class)
@ConditionalOnProperty(name = "management.health.swarm.enabled", matchIfMissing = true)
public class SwarmHealth4AutoConfiguration {
  @Autowired(required = false)
  private ClusterTroubles troubles = ClusterTroubles.NONE;

  /** Creates the configuration. Spring calls this constructor. */
  public SwarmHealth4AutoConfiguration() {}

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
    return () -> health(SwarmCondition.of(swarm, troubles));
  }

  /**
   * Creates the indicator {@code swarmReadiness}, which is meant for the health group {@code
   * readiness}. It is down until the cluster member first takes part in its cluster, and then stays
   * up. Without a cluster, it is always up.
   */
  @Bean
  @Fallback // Injection by type keeps finding the health indicator.
  @ConditionalOnMissingBean(name = "swarmReadinessHealthIndicator")
  HealthIndicator swarmReadinessHealthIndicator() {
    return () -> health(SwarmCondition.readiness(troubles));
  }

  /**
   * Creates the indicator {@code swarmLiveness}, which is meant for the health group {@code
   * liveness}. It is down only if the cluster member needs a restart.
   */
  @Bean
  @Fallback // Injection by type keeps finding the health indicator.
  @ConditionalOnMissingBean(name = "swarmLivenessHealthIndicator")
  HealthIndicator swarmLivenessHealthIndicator() {
    return () -> health(SwarmCondition.liveness(troubles));
  }

  private static Health health(SwarmCondition condition) {
    return (condition.up() ? Health.up() : Health.down()).withDetails(condition.details()).build();
  }
}
