/**
 * Implements the public API for services, tasks, nodes, networks, secrets, configs, workers and
 * stacks. Start reading at {@link ServicesApi}, which shows how an API call becomes a transaction
 * on the leader.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.api;

import org.jspecify.annotations.NullMarked;
