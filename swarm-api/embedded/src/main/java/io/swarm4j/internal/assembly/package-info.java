/**
 * Wires managers and agents together for the embedded swarm and the node process. Start with {@link
 * EmbeddedCluster}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.assembly;

import org.jspecify.annotations.NullMarked;
