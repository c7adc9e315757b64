/**
 * Fault tests that run managers as separate processes and inject real faults, such as kills,
 * pauses, partitions and full disks. Start reading at {@code FaultRun} for the managers'
 * consistency, or at {@code ClusterRun} for the guarantees of an application cluster.
 */
@NullMarked
package io.swarm4j.examples.faults;

import org.jspecify.annotations.NullMarked;
