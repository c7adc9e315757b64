/**
 * Runs the kernel's data plane on the host of an engine, and connects containers to its overlay
 * networks.
 */
@NullMarked
package io.swarm4j.docker.internal.kernel;

import org.jspecify.annotations.NullMarked;
