/**
 * The reports of the data planes, which carry the traffic of tasks. A swarm sets up its data plane
 * by itself.
 */
@NullMarked
package io.swarm4j.network.dataplane;

import org.jspecify.annotations.NullMarked;
