/**
 * A log and its snapshots in a directory: what is acknowledged survives a power failure.
 *
 * <p>Programs do not need this package: {@code Swarm.Builder.dataDirectory} sets it up.
 */
@Internal
@NullMarked
package io.swarm4j.store.file;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
