/**
 * The interfaces that other artifacts implement for a swarm, such as container runtimes, images of
 * programs and access to the state, and the options that select them. Start with {@link
 * SwarmOptions}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.runtime;

import org.jspecify.annotations.NullMarked;
