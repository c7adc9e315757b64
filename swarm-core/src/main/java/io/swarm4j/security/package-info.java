/**
 * Provides the types that admit and authenticate nodes: join tokens, node identities, and the
 * interface of a certificate authority.
 *
 * <p>Nodes use these types internally, so an application that embeds a swarm does not usually need
 * them. Start with {@link io.swarm4j.security.JoinToken} and {@link
 * io.swarm4j.security.NodeIdentity}.
 */
@NullMarked
package io.swarm4j.security;

import org.jspecify.annotations.NullMarked;
