package io.swarm4j.store.internal.file;

import java.util.concurrent.CompletableFuture;

/**
 * A log record that is waiting to be written.
 *
 * @param done completed with the record's index when the record is on disk
 */
record Entry(long index, long term, byte[] payload, CompletableFuture<Long> done) {}
