package io.swarm4j.examples.bench;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes through the public API of a swarm with three managers in this JVM, each with its own
 * directory. Each write is a transaction with a request id, so the swarm also stores a record of
 * the request for deduplication.
 */
final class TransactionTarget implements CommitTarget {
  private final BenchFolder folder = BenchFolder.make();
  private final Swarm swarm =
      Swarm.builder().managers(3).network(false).dataDirectory(folder.path()).start();
  private final Records<byte[]> records =
      swarm.records("bench", Records.Codec.of(value -> value, bytes -> bytes));
  private final AtomicLong requests = new AtomicLong();

  @Override
  public CompletionStage<?> put(int key, byte[] value) {
    long number = requests.incrementAndGet();
    // Vary the value, because an unchanged value would not be written.
    byte[] changed = value.clone();
    ByteBuffer.wrap(changed).putLong(number);
    return swarm.transactAsync("r" + number, tx -> tx.put(records, "c" + key, changed));
  }

  @Override
  public void close() {
    swarm.close();
    folder.close();
  }
}
