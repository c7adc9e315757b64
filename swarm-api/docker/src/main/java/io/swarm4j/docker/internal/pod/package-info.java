/**
 * Runs the containers of tests. Each slot has a pod, which has a helper container if the swarm has
 * faults. Everything is removed when the test ends.
 */
@NullMarked
package io.swarm4j.docker.internal.pod;

import org.jspecify.annotations.NullMarked;
