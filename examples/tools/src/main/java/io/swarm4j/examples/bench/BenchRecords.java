package io.swarm4j.examples.bench;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Writes and reads numbered records through the public API of a swarm. */
final class BenchRecords {
  private final Swarm swarm;
  private final String requestPrefix;
  private final Records<byte[]> records;
  private final AtomicLong requests = new AtomicLong();

  /** Creates a client whose request ids begin with a prefix that no other client may use. */
  BenchRecords(Swarm swarm, String requestPrefix) {
    this.swarm = swarm;
    this.requestPrefix = requestPrefix;
    this.records = swarm.records("bench", Records.Codec.of(value -> value, bytes -> bytes));
  }

  /** Writes a record in a transaction with a new request id. */
  CompletionStage<?> put(int key, byte[] value) {
    long number = requests.incrementAndGet();
    // Vary the value, because an unchanged value would not be written.
    byte[] changed = value.clone();
    ByteBuffer.wrap(changed).putLong(number).putInt(requestPrefix.hashCode());
    return swarm.transactAsync(requestPrefix + number, tx -> tx.put(records, "c" + key, changed));
  }

  /** Reads a record linearizably, and fails if the record does not exist. */
  byte[] get(int key) {
    return records.get("c" + key);
  }
}
