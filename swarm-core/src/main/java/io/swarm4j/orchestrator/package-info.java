/**
 * Contains the leader's control loop and the reconcilers that create, replace, update and delete
 * the tasks of services. Start with {@link io.swarm4j.orchestrator.ControlLoop}, and then read
 * {@link io.swarm4j.orchestrator.ServiceOrchestrator}.
 */
@Internal
@NullMarked
package io.swarm4j.orchestrator;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
