/**
 * The entry point of the {@code swarm4j} command-line program, which runs a node on a server and
 * provides the commands to operate it.
 */
@NullMarked
package io.swarm4j.server;

import org.jspecify.annotations.NullMarked;
