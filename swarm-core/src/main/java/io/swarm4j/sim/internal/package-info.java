/**
 * <strong>Not API.</strong> A workload of reads and writes, and the check that its history is
 * linearizable; for simulated swarms and for processes.
 */
@NullMarked
package io.swarm4j.sim.internal;

import org.jspecify.annotations.NullMarked;
