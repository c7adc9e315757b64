/**
 * Implementations of {@link io.swarm4j.StandIn} that run a locally installed PostgreSQL, Redis,
 * Valkey or Kafka in place of the official container images. They use only the public API of
 * Swarm4J. Start with {@link io.swarm4j.images.internal.RedisStandIn}, which is the simplest.
 */
@NullMarked
package io.swarm4j.images.internal;

import org.jspecify.annotations.NullMarked;
