/**
 * <strong>Not API.</strong> The gRPC protocol between nodes: methods, server, client,
 * authentication and sessions.
 */
@NullMarked
package io.swarm4j.node.internal.rpc;

import org.jspecify.annotations.NullMarked;
