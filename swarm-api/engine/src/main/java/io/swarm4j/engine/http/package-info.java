/**
 * Implements the small Netty-based HTTP/1.1 server and client behind the Engine API. The server
 * limits request sizes, streams responses with backpressure, and supports hijacked and proxied
 * connections.
 *
 * <p>Start with {@link io.swarm4j.engine.http.HttpServer}.
 */
@Internal
@NullMarked
package io.swarm4j.engine.http;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
