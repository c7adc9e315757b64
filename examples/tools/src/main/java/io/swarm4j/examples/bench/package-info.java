/**
 * The whole-system benchmarks, which {@code examples/run bench NAME} runs. Start reading at {@code
 * Benchmark}, which lists them all.
 */
@NullMarked
package io.swarm4j.examples.bench;

import org.jspecify.annotations.NullMarked;
