/**
 * <strong>Not API.</strong> The gRPC protocol between nodes: its methods, server, client and
 * authentication. Start with {@link io.swarm4j.node.internal.rpc.NodeProtocol}.
 */
@NullMarked
package io.swarm4j.node.internal.rpc;

import org.jspecify.annotations.NullMarked;
