/**
 * A write-ahead log with snapshots in a local directory. Acknowledged writes survive a power
 * failure. Start with {@link io.swarm4j.store.internal.file.DurableLog}, which builds on {@link
 * io.swarm4j.store.internal.file.LogFile}.
 *
 * <p>Applications do not need this package, because {@code Swarm.Builder.dataDirectory} sets up the
 * log.
 */
@NullMarked
package io.swarm4j.store.internal.file;

import org.jspecify.annotations.NullMarked;
