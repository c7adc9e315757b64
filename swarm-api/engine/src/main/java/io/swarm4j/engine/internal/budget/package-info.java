/** Bounds what the clients of the Engine API can make a manager hold. */
@NullMarked
package io.swarm4j.engine.internal.budget;

import org.jspecify.annotations.NullMarked;
