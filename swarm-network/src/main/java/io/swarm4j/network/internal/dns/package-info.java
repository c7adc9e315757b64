/**
 * Service discovery, which resolves the names of services and tasks to addresses.
 *
 * <p>Start reading at {@link Discovery}, which answers lookups from the swarm's state. Tasks in
 * this JVM call it directly, and {@link DnsServer} serves its answers over the network.
 *
 * <p>Within the server, {@code DnsQuery} parses a message, {@code Zone} builds an {@code Answer}
 * from the result of the lookup, and {@code Responder} caches answers and writes the replies. None
 * of these classes uses a socket. Netty provides the event loop and the TCP connections. UDP
 * bypasses Netty's channels and DNS codec, which allocate about a dozen objects per query.
 */
@NullMarked
package io.swarm4j.network.internal.dns;

import org.jspecify.annotations.NullMarked;
