/**
 * Spring Boot support, which provides a swarm as a bean and runs annotated bean methods as
 * cluster-wide workers.
 *
 * <p>Start with {@link io.swarm4j.spring.SwarmAutoConfiguration}. The worker annotations are {@link
 * io.swarm4j.spring.Singleton}, {@link io.swarm4j.spring.Sharded}, {@link io.swarm4j.spring.Cron}
 * and {@link io.swarm4j.spring.Job}.
 */
@NullMarked
package io.swarm4j.spring;

import org.jspecify.annotations.NullMarked;
