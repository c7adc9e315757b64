/**
 * The compact binary encoding of immutable model objects that logs, snapshots and messages between
 * nodes use. Start with {@link io.swarm4j.store.internal.codec.RecordCodec}.
 */
@Internal
@NullMarked
package io.swarm4j.store.internal.codec;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
