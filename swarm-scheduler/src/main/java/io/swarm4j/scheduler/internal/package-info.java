/** The placement decisions that the scheduler shares with the explanations of services. */
@NullMarked
package io.swarm4j.scheduler.internal;

import org.jspecify.annotations.NullMarked;
