package io.swarm4j.spring;

import io.swarm4j.Swarm;
import java.util.Set;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Adds the endpoints for workers and upgrades, which Actuator serves only if they are exposed. */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.Access")
@ConditionalOnSingleCandidate(Swarm.class)
class SwarmEndpointAutoConfiguration {
  private static final String PREFIX = "management.endpoint." + WorkersEndpoint.ID;

  @Bean
  WorkersEndpoint swarmWorkersEndpoint(ObjectProvider<Swarm> swarm, Environment environment) {
    Binder binder = Binder.get(environment);
    return new WorkersEndpoint(
        swarm::getObject,
        binder.bind(PREFIX + ".show-values", Show.class).orElse(Show.NEVER),
        binder.bind(PREFIX + ".roles", Bindable.setOf(String.class)).orElse(Set.of()));
  }

  @Bean
  UpgradeEndpoint swarmUpgradeEndpoint(ObjectProvider<Swarm> swarm) {
    return new UpgradeEndpoint(swarm::getObject);
  }

  @Bean
  RequestFields swarmRequestFields() {
    return new RequestFields();
  }

  @Bean
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  RequestPath.InServlet swarmServletRequestPath() {
    return new RequestPath.InServlet();
  }

  @Bean
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  RequestPath.InWebFlux swarmWebFluxRequestPath() {
    return new RequestPath.InWebFlux();
  }
}
