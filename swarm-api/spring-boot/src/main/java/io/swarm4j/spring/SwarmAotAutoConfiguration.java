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
 * Lets the properties at run time decide whether an application is a member of a cluster, also if
 * it was processed ahead of time: Spring then evaluates conditions at build time only.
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

  /** Whether the swarm is the starter's embedded one: no member's, and not the application's. */
  private static boolean hasSwarmOfItsOwn(ConfigurableListableBeanFactory beans) {
    return beans.containsBeanDefinition("swarm")
        && beans.getBeanDefinition("swarm") instanceof RootBeanDefinition swarm
        && swarm.getResolvedFactoryMethod() != null
        && swarm.getResolvedFactoryMethod().getDeclaringClass() == SwarmAutoConfiguration.class;
  }
}
