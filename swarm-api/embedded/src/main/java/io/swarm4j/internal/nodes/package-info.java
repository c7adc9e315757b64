/**
 * Implements the API of nodes, of the swarm's settings, of the doctor and of usage. Start with
 * {@link NodesApi}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.nodes;

import org.jspecify.annotations.NullMarked;
