/**
 * The compact binary encoding of immutable model objects that logs, snapshots and messages between
 * nodes use. Start with {@link io.swarm4j.store.internal.codec.RecordCodec}.
 */
@NullMarked
package io.swarm4j.store.internal.codec;

import org.jspecify.annotations.NullMarked;
