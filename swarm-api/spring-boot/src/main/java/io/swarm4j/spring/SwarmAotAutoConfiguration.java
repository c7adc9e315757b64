package io.swarm4j.spring;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Lets the properties at run time decide whether the application is a cluster member, even after
 * Spring's ahead-of-time processing. That processing evaluates conditions only at build time, so
 * this class registers the cluster beans at run time if they are needed.
 */
@AutoConfiguration
@EnableConfigurationProperties(ClusterProperties.class)
class SwarmAotAutoConfiguration {
  @Bean
  static BeanFactoryPostProcessor swarmClusterAtRunTime(Environment environment) {
    return beans -> {
      if (AotDetector.useGeneratedArtifacts()
          && hasSwarmOfItsOwn(beans)
          && ClusterProperties.arePresent(environment)) {
        ClusterProperties.requireNodeArtifact(beans.getBeanClassLoader());
        SwarmClusterAutoConfiguration.register((BeanDefinitionRegistry) beans, beans);
      }
    };
  }

  /**
   * Checks whether the {@code swarm} bean is the embedded swarm of {@link SwarmAutoConfiguration},
   * rather than a cluster member's swarm or a bean that the application defines.
   */
  private static boolean hasSwarmOfItsOwn(ConfigurableListableBeanFactory beans) {
    return beans.containsBeanDefinition("swarm")
        && beans.getBeanDefinition("swarm") instanceof RootBeanDefinition swarm
        && swarm.getResolvedFactoryMethod() != null
        && swarm.getResolvedFactoryMethod().getDeclaringClass() == SwarmAutoConfiguration.class;
  }
}
