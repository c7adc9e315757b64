/**
 * Jackson support for Swarm4J's API types: services, tasks, nodes, specs, events and outcomes.
 *
 * <p>Register {@link io.swarm4j.jackson.SwarmJackson2Module} or {@link
 * io.swarm4j.jackson.SwarmJackson3Module} with your mapper. To store your own records in the swarm
 * as JSON, use {@link io.swarm4j.jackson.JsonCodec}.
 *
 * <p>Both modules use the same format. Ids, addresses and times are strings, and records are
 * objects. A value of a sealed type has a {@code type} field with the simple name of its class:
 *
 * <pre>{@code
 * {"name":"web","task":{"container":{"image":"web:1"}},"mode":{"type":"Replicated","replicas":3}}
 * }</pre>
 *
 * <p>An absent field gets the same default as in Java, and an unknown field is rejected. The keys
 * of the swarm and registry logins are never written, and the content of a stored secret or stored
 * record is masked.
 */
@NullMarked
package io.swarm4j.jackson;

import org.jspecify.annotations.NullMarked;
