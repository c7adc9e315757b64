package io.swarm4j.spring;

import com.fasterxml.jackson.databind.Module;
import io.swarm4j.jackson.SwarmJackson2Module;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * Registers the Swarm4J module with the application's Jackson 2 mapper if {@code swarm-jackson} is
 * on the class path. Spring Boot 4 uses Jackson 3, which discovers the module automatically.
 *
 * @since 0.2.0
 */
@AutoConfiguration
@ConditionalOnClass(
    name = {"com.fasterxml.jackson.databind.Module", "io.swarm4j.jackson.SwarmJackson2Module"})
public class SwarmJacksonAutoConfiguration {

  /** Creates the configuration. Spring calls this constructor. */
  public SwarmJacksonAutoConfiguration() {}

  /** {@return the Jackson 2 module for the Swarm4J types, which Spring Boot adds to its mapper} */
  @Bean
  public Module swarmJacksonModule() {
    return new SwarmJackson2Module();
  }
}
