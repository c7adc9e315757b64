/**
 * The user-space data plane, which carries the traffic of tasks through the JVM, and the local
 * addresses that it needs. The package also has the result types that both data planes share.
 *
 * <p>Start reading at {@link io.swarm4j.network.dataplane.UserSpacePlane}. Applications do not need
 * this package, because a swarm sets up its data plane automatically.
 */
@NullMarked
package io.swarm4j.network.dataplane;

import org.jspecify.annotations.NullMarked;
