/**
 * <strong>Not API.</strong> What a node needs to form a cluster from a list of members: the list,
 * the secret, and a facade that exists before the swarm does.
 */
@NullMarked
package io.swarm4j.node.internal.formation;

import org.jspecify.annotations.NullMarked;
