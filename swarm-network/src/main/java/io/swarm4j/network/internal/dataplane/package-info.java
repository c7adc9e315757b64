/**
 * The user-space data plane, which carries the traffic of tasks through the JVM, and the local
 * addresses that it needs. Start with {@link UserSpacePlane}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.network.internal.dataplane;

import org.jspecify.annotations.NullMarked;
