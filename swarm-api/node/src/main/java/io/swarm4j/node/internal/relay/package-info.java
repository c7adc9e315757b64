/**
 * <strong>Not API.</strong> The user-space data plane across machines: the network state that nodes
 * are sent, and the TCP relay between them.
 */
@NullMarked
package io.swarm4j.node.internal.relay;

import org.jspecify.annotations.NullMarked;
