/**
 * JSON for what a swarm tells and takes: services, tasks, nodes, specs, events and outcomes. Both
 * modules write and read the same: ids, addresses and times as text, records as objects, and of a
 * sealed type its {@code type} by name.
 *
 * <p>An absent field has its default, as in Java. Keys of the swarm and logins to registries are
 * never written.
 *
 * <p>Register {@link io.swarm4j.jackson.SwarmJackson2Module} or {@link
 * io.swarm4j.jackson.SwarmJackson3Module} with your mapper.
 */
@NullMarked
package io.swarm4j.jackson;

import org.jspecify.annotations.NullMarked;
