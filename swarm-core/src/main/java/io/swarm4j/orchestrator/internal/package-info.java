/** The interface through which the orchestrator asks the scheduler where tasks may run. */
@NullMarked
package io.swarm4j.orchestrator.internal;

import org.jspecify.annotations.NullMarked;
