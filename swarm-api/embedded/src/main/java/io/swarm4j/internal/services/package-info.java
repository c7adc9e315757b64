/**
 * Implements the API of services and their tasks, networks, volumes, secrets and configs. Start
 * with {@link ServicesApi}, which shows how an API call becomes a transaction on the leader.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.services;

import org.jspecify.annotations.NullMarked;
