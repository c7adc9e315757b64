/**
 * Implements the managers' side of the node protocol: sessions, heartbeats, leases, task
 * assignments and status reports. Start with {@link io.swarm4j.dispatcher.internal.Dispatcher}.
 */
@NullMarked
package io.swarm4j.dispatcher.internal;

import org.jspecify.annotations.NullMarked;
