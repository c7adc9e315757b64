/**
 * What carries the traffic between tasks, and what it needs of the machine.
 *
 * <p>Programs do not need this package: a swarm sets up its data plane by itself.
 */
@NullMarked
package io.swarm4j.network.dataplane;

import org.jspecify.annotations.NullMarked;
