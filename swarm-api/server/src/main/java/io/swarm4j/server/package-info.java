/**
 * The {@code swarm4j} command-line program, which runs a node on a server and provides the commands
 * to operate it. Start with {@link io.swarm4j.server.Main} and {@link
 * io.swarm4j.server.NodeCommand}.
 */
@NullMarked
package io.swarm4j.server;

import org.jspecify.annotations.NullMarked;
