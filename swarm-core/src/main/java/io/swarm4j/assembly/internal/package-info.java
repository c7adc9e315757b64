/**
 * Assembles managers and agents from their parts. <strong>This package is not public API.</strong>
 *
 * <p>The embedded swarm, the node process and the simulator all use these classes, and differ only
 * in their log, transport, runtime and time. Start with {@link
 * io.swarm4j.assembly.internal.ManagerAssembly}.
 */
@NullMarked
package io.swarm4j.assembly.internal;

import org.jspecify.annotations.NullMarked;
