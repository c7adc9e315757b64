/** Readers of the state that other modules share. Not part of the API. */
@NullMarked
package io.swarm4j.store.internal;

import org.jspecify.annotations.NullMarked;
