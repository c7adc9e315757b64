package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.time.Time;
import java.util.Map;

/**
 * The resources that all programs of a node share.
 *
 * @param peers the networks of all of the swarm's programs that this JVM has started, keyed by each
 *     of their addresses
 */
record ProgramHost(Time time, Guard guard, ShortPaths shortPaths, Map<Ip, TaskNetwork> peers) {}
