/**
 * Reads, writes and verifies streamed archives of files. This package is not part of the public
 * API. Start with {@link io.swarm4j.archive.internal.Archive}.
 *
 * <p>Commons Compress is not used, because it fails with the older commons-lang3 of many
 * applications.
 */
@NullMarked
package io.swarm4j.archive.internal;

import org.jspecify.annotations.NullMarked;
