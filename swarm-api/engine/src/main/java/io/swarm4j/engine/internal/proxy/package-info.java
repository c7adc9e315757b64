/**
 * <strong>Not API.</strong> Proxies the requests that do not concern the swarm to the node's own
 * container engine, and adds the swarm's networks and ports to the engine's responses.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.proxy.EngineProxyRouter}.
 */
@NullMarked
package io.swarm4j.engine.internal.proxy;

import org.jspecify.annotations.NullMarked;
