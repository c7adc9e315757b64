/**
 * Serves the Docker Engine API for the nodes of a swarm, so that the standard {@code docker} CLI
 * and other Docker clients can manage the swarm.
 *
 * <p>Start with {@link io.swarm4j.engine.EngineApi}. {@link io.swarm4j.engine.ClientCertificates}
 * issues certificates to its clients, and {@link io.swarm4j.engine.LivePage} serves a read-only
 * page that shows the swarm.
 */
@NullMarked
package io.swarm4j.engine;

import org.jspecify.annotations.NullMarked;
