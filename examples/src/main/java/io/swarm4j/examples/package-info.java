/**
 * The runnable examples, which the script {@code examples/run} starts. Read {@link
 * io.swarm4j.examples.Hello} first for the smallest one. {@link io.swarm4j.examples.Main} lists the
 * commands.
 */
@NullMarked
package io.swarm4j.examples;

import org.jspecify.annotations.NullMarked;
