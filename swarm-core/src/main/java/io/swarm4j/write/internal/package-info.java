/**
 * Carries a write from any manager to the leader, and decides there whether it may be committed.
 * <strong>This package is not public API.</strong>
 *
 * <p>{@link io.swarm4j.write.internal.Forwarder} sends a write, {@link
 * io.swarm4j.write.internal.ForwardedWrites} receives it, and {@link
 * io.swarm4j.write.internal.WriteCheck} lists the reasons for which it can be refused. The file
 * docs/contributors/protocols.md explains the anomaly that each check prevents.
 */
@NullMarked
package io.swarm4j.write.internal;

import org.jspecify.annotations.NullMarked;
