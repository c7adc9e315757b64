/**
 * Reads text files and values that users write with an editor or a shell. This package is not part
 * of the public API. Start with {@link io.swarm4j.text.internal.TextFile}.
 */
@NullMarked
package io.swarm4j.text.internal;

import org.jspecify.annotations.NullMarked;
