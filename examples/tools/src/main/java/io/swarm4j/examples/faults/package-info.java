/** Real managers, each a process of its own, under real faults. */
@NullMarked
package io.swarm4j.examples.faults;

import org.jspecify.annotations.NullMarked;
