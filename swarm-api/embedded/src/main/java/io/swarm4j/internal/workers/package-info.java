/** Declared workers: their specs and code on a node, and the leader's part in keeping them. */
@NullMarked
package io.swarm4j.internal.workers;

import org.jspecify.annotations.NullMarked;
