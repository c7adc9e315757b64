/** Test fixtures for all modules, which are published in the test-jar of swarm-core. */
@NullMarked
package io.swarm4j.testing;

import org.jspecify.annotations.NullMarked;
