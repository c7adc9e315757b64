/**
 * <strong>Not API.</strong> Assembles a manager and an agent. The embedded swarm, the node and the
 * simulator all do it here, and differ in log, transport, runtime and time.
 */
@NullMarked
package io.swarm4j.assembly.internal;

import org.jspecify.annotations.NullMarked;
