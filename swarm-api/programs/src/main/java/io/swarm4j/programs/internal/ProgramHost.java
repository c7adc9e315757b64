package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.time.Time;
import java.util.Map;

/**
 * The resources that all program tasks of a node share.
 *
 * @param peers the networks of the swarm's programs in this JVM, keyed by each of their addresses
 * @param disks the files that outlive tasks, shared by all nodes of the swarm in this JVM
 * @param mountPoints the links that represent mounts inside volumes, shared by all nodes of the
 *     swarm in this JVM
 */
record ProgramHost(
    Time time,
    Guard guard,
    ShortPaths shortPaths,
    Map<Ip, TaskNetwork> peers,
    SlotDisks disks,
    MountPoints mountPoints) {}
