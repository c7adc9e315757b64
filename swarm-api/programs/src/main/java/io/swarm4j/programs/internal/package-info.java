/** Runs a {@link io.swarm4j.Program} on the process runtime. */
@NullMarked
package io.swarm4j.programs.internal;

import org.jspecify.annotations.NullMarked;
