/**
 * The terminal output of the examples, such as the live tables and the progress lines. Start
 * reading at {@link io.swarm4j.examples.terminal.StateTable}.
 */
@NullMarked
package io.swarm4j.examples.terminal;

import org.jspecify.annotations.NullMarked;
