/**
 * <strong>Not API.</strong> The implementations of the facade: services, tasks, nodes, networks,
 * secrets, configs, jobs and stacks.
 */
@NullMarked
package io.swarm4j.internal.api;

import org.jspecify.annotations.NullMarked;
