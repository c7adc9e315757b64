/**
 * <strong>Not API.</strong> Extends the user-space data plane across machines, by relaying TCP
 * connections between nodes over gRPC. Start with {@link
 * io.swarm4j.node.internal.relay.HostDataPlane}.
 */
@NullMarked
package io.swarm4j.node.internal.relay;

import org.jspecify.annotations.NullMarked;
