/**
 * The command line of the maintainers' tools. {@link io.swarm4j.examples.tools.Tools} lists the
 * commands, which are in the neighbouring packages.
 */
@NullMarked
package io.swarm4j.examples.tools;

import org.jspecify.annotations.NullMarked;
