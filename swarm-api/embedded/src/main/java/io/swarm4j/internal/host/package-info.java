/**
 * The context on which the public API is implemented, with the watches and the order of commits
 * that all calls share. Start with {@link Host}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.host;

import org.jspecify.annotations.NullMarked;
