/**
 * Runs the containers of tests. Each slot has a pod, whose helper container carries its ports and
 * network faults. Everything is removed when the test ends.
 */
@NullMarked
package io.swarm4j.docker.internal.pod;

import org.jspecify.annotations.NullMarked;
