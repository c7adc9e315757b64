/**
 * <strong>Not API.</strong> Generates concurrent reads and writes, and checks that their history is
 * linearizable. The check is used both on simulated swarms and on real processes. Start reading at
 * {@link io.swarm4j.sim.internal.Workload}.
 */
@NullMarked
package io.swarm4j.sim.internal;

import org.jspecify.annotations.NullMarked;
