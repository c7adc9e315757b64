/**
 * Implements the small Netty-based HTTP/1.1 server and client behind the Engine API. The server
 * limits request sizes, streams responses with backpressure, and supports hijacked and proxied
 * connections. Start with {@link HttpServer}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.engine.internal.http;

import org.jspecify.annotations.NullMarked;
