/**
 * Implements the commands of the {@code swarm4j} program. Start with {@link NodeCommand}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.server.internal;

import org.jspecify.annotations.NullMarked;
