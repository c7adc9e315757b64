/**
 * <strong>Not API.</strong> Helpers for a node that forms a cluster from a list of members: parsing
 * the list, saving the progress, and offering the {@code Swarm} API before the swarm exists. Start
 * with {@link io.swarm4j.node.internal.formation.DeferredBackend}.
 */
@NullMarked
package io.swarm4j.node.internal.formation;

import org.jspecify.annotations.NullMarked;
