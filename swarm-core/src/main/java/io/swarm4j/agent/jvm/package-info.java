/**
 * A runtime whose images are Java code, for tests, for embedding, and for trying out a swarm
 * without a container engine.
 *
 * <p>Start with {@link io.swarm4j.agent.jvm.JvmTask}, through which each task gets its own threads,
 * address, log, secrets and stop signal. {@link io.swarm4j.agent.jvm.JvmImages} registers code
 * under the image names that services refer to, and {@link io.swarm4j.agent.jvm.JvmRuntime} runs
 * that code. All tasks share the JVM, including its heap, its system properties and any static
 * state of the code.
 */
@NullMarked
package io.swarm4j.agent.jvm;

import org.jspecify.annotations.NullMarked;
