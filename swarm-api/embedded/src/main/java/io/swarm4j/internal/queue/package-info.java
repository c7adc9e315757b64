/** Stores, starts, retries and reports the enqueued requests of jobs. */
@NullMarked
package io.swarm4j.internal.queue;

import org.jspecify.annotations.NullMarked;
