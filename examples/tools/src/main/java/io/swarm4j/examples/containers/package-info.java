/**
 * A seeded checker that takes programs with real containers through crashes, reboots and ordinary
 * mistakes. Start reading at {@code Sequence}.
 */
@NullMarked
package io.swarm4j.examples.containers;

import org.jspecify.annotations.NullMarked;
