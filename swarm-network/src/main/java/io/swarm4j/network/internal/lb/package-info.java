/**
 * Layer-4 load balancing in user space. Start reading at {@link Balancer}, which accepts TCP
 * connections and UDP flows on any number of addresses, and relays each of them to one backend.
 *
 * <p>The package knows nothing about services and tasks. It receives a complete {@link
 * BalancerConfig} with a revision, and reports when that revision is in effect. From then on, no
 * new connection reaches a backend that is not in the configuration.
 *
 * <p>Each {@code ProxyLoop} is one thread with one selector, and a connection stays on the loop
 * that accepted it. A {@code Listener} is one bound socket that is registered with all loops. It
 * refers to a {@code FrontendState}, whose list of backends is replaced atomically. A {@code
 * ProxySession} joins the client's {@code ProxySocket} to the backend's, and implements half-close,
 * back-pressure and retries. The {@code BalancerReconciler} applies each new configuration.
 *
 * <p>The package uses Netty's event loop and buffers, but not its channels. A relay needs neither a
 * pipeline nor promises per connection, and an idle connection needs no buffer at all.
 *
 * <p>Applications do not need this package, because a swarm sets up its data plane automatically.
 */
@NullMarked
package io.swarm4j.network.internal.lb;

import org.jspecify.annotations.NullMarked;
