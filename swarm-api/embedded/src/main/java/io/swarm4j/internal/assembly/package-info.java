/**
 * Wires managers and agents together for the embedded swarm, the node process and the simulator.
 * Start reading at {@link EmbeddedCluster}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.assembly;

import org.jspecify.annotations.NullMarked;
