/**
 * Runs a process as a node of a swarm that spans several processes or machines. Such nodes join the
 * swarm over the network, authenticate each other with certificates, and communicate with the
 * managers over TLS.
 *
 * <p>Start with {@link io.swarm4j.node.SwarmNode}.
 */
@NullMarked
package io.swarm4j.node;

import org.jspecify.annotations.NullMarked;
