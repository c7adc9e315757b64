/**
 * Reaches containers through the engine's API when this JVM has no route to them. A helper
 * container opens the sockets on behalf of the JVM.
 */
@NullMarked
package io.swarm4j.docker.internal.helper;

import org.jspecify.annotations.NullMarked;
