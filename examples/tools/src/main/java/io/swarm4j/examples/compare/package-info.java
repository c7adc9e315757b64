/** The same commands on Docker's swarm mode and on Swarm4J, and where they differ. */
@NullMarked
package io.swarm4j.examples.compare;

import org.jspecify.annotations.NullMarked;
