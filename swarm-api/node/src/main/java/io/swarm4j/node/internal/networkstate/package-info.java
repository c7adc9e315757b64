/** Sends each worker the part of the state that its data plane needs. */
@NullMarked
package io.swarm4j.node.internal.networkstate;

import org.jspecify.annotations.NullMarked;
