package io.swarm4j.spring;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The Spring Boot properties under the prefix {@code swarm4j}.
 *
 * @param name the name of the swarm, which appears in the names of its threads; the default is
 *     {@code swarm}
 * @param managers the number of manager nodes, which are named m1, m2 and so on and also run tasks;
 *     the default is 1
 * @param workers the number of worker nodes, which are named w1, w2 and so on; the default is 0
 * @param dataDirectory the directory in which the state is stored, or null (the default) to keep
 *     the state only in memory
 * @param publishOnLocalhost whether published ports are also opened on 127.0.0.1; the default is
 *     true
 * @param docker whether images that are not beans run as containers, as with {@link
 *     io.swarm4j.Swarm.Builder#docker()}; the default is false. This component exists since 0.11.0
 * @param detach whether the containers keep running when the application ends, as with {@link
 *     io.swarm4j.Swarm#detach()}; the default is false. This component exists since 0.11.0
 * @param queueInMemory whether a swarm without a data directory accepts enqueued requests, which it
 *     loses when it closes; the default is false. This component exists since 0.13.0
 * @since 0.2.0
 */
@ConfigurationProperties("swarm4j")
public record SwarmProperties(
    @DefaultValue("swarm") String name,
    @DefaultValue("1") int managers,
    @DefaultValue("0") int workers,
    @Nullable Path dataDirectory,
    @DefaultValue("true") boolean publishOnLocalhost,
    @DefaultValue("false") boolean docker,
    @DefaultValue("false") boolean detach,
    @DefaultValue("false") boolean queueInMemory) {

  /**
   * Creates the properties. Spring binds them through this constructor.
   *
   * @param name the name of the swarm
   * @param managers the number of manager nodes
   * @param workers the number of worker nodes
   * @param dataDirectory the directory in which the state is stored, or null
   * @param publishOnLocalhost whether published ports are also opened on 127.0.0.1
   * @param docker whether images that are not beans run as containers
   * @param detach whether the containers keep running when the application ends
   * @param queueInMemory whether a swarm without a data directory accepts enqueued requests
   * @since 0.11.0
   */
  @ConstructorBinding
  public SwarmProperties {}
}
