/** The operations of the balancer that only this module's data plane uses. */
@NullMarked
package io.swarm4j.network.lb.internal;

import org.jspecify.annotations.NullMarked;
