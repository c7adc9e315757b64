/**
 * Runs the tasks of a server. Each task has a container of its own, which outlasts outages of the
 * engine and restarts of the node.
 */
@NullMarked
package io.swarm4j.docker.internal.server;

import org.jspecify.annotations.NullMarked;
