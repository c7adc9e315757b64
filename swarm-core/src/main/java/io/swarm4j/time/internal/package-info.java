/**
 * Contains internal support for time: monotonic deadlines, the clock that the managers share, and
 * external commands with timeouts. This package is not part of the public API. Start with {@link
 * io.swarm4j.time.internal.MonotonicTime}.
 */
@NullMarked
package io.swarm4j.time.internal;

import org.jspecify.annotations.NullMarked;
