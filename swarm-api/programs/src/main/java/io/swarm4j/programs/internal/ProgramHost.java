package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.time.Time;
import java.util.Map;

/**
 * The resources that are shared by all tasks of a node that run local programs.
 *
 * @param peers the network state of each running program in this JVM's swarm, keyed by each of the
 *     program's IP addresses
 * @param disks the files that are kept from a task to its replacement, shared by all nodes of the
 *     swarm in this JVM
 * @param mountPoints the symbolic links that emulate a mount whose target lies inside a volume,
 *     shared by all nodes of the swarm in this JVM
 */
record ProgramHost(
    Time time,
    Watchdog guard,
    ShortPaths shortPaths,
    Map<Ip, TaskNetwork> peers,
    SlotDisks disks,
    MountPoints mountPoints) {}
