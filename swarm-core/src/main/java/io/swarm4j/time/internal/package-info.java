/** Waiting in real time for what lies outside the JVM. Not API. */
@NullMarked
package io.swarm4j.time.internal;

import org.jspecify.annotations.NullMarked;
