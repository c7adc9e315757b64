/**
 * Has the parts of running a container that servers and tests share. It translates a spec into the
 * engine's request, and provides mounts, probes, logs, commands and usage.
 */
@NullMarked
package io.swarm4j.docker.internal.container;

import org.jspecify.annotations.NullMarked;
