/**
 * Deploys and removes stacks, and builds their images. Start with {@link StacksApi}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.internal.stacks;

import org.jspecify.annotations.NullMarked;
