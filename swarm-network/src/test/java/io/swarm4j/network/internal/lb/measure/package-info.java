/**
 * A benchmark that compares the balancer with a direct connection and with HAProxy. The build does
 * not run it.
 */
@NullMarked
package io.swarm4j.network.internal.lb.measure;

import org.jspecify.annotations.NullMarked;
