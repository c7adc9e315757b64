/** Runs the nodes of benchmarks and fault tests in separate JVMs, and sends them commands. */
@NullMarked
package io.swarm4j.examples.harness;

import org.jspecify.annotations.NullMarked;
