/** A swarm that is worked on for minutes, under requests and writes. */
@NullMarked
package io.swarm4j.examples.soak;

import org.jspecify.annotations.NullMarked;
