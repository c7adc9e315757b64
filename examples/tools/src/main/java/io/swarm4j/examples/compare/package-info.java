/**
 * Differential testing against Docker. The same random commands run on Docker's swarm mode and on
 * Swarm4J, and undocumented differences are reported. Start reading at {@link
 * io.swarm4j.examples.compare.CompareCommand}.
 */
@NullMarked
package io.swarm4j.examples.compare;

import org.jspecify.annotations.NullMarked;
