/** Named local volumes: which node has which, and where that sends the tasks of a slot. */
@NullMarked
package io.swarm4j.volume.internal;

import org.jspecify.annotations.NullMarked;
