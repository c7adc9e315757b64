/**
 * Runs a {@link io.swarm4j.Program} on the process runtime, with paths and a network that resemble
 * those of a container. This package is not API. Start with {@code ProgramRuntimes}, which creates
 * the runtimes, and {@code ProgramTask}, which runs one task.
 */
@NullMarked
package io.swarm4j.programs.internal;

import org.jspecify.annotations.NullMarked;
