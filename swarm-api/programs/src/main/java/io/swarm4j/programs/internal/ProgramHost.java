package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.time.Time;
import java.util.Map;

/**
 * What the programs of a node share.
 *
 * @param peers the programs of the swarm in this JVM, by each of their addresses
 * @param disks the files that outlive tasks, for all nodes of the swarm in this JVM
 * @param mountPoints the links inside volumes, for all nodes of the swarm in this JVM
 */
record ProgramHost(
    Time time,
    Guard guard,
    ShortPaths shortPaths,
    Map<Ip, TaskNetwork> peers,
    SlotDisks disks,
    MountPoints mountPoints) {}
