/**
 * Contains the leader's control loop and the reconcilers that create, replace, update and delete
 * the tasks of services. Start with {@link ControlLoop}, and then read {@link ServiceOrchestrator}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.orchestrator.internal;

import org.jspecify.annotations.NullMarked;
