package io.swarm4j.examples.bench;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A swarm of three managers in this JVM, each with a directory of its own. A write is a call of
 * {@code transact} with a request id, which also stores its receipt.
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
    byte[] changed = value.clone(); // a value that stays the same would not be written
    ByteBuffer.wrap(changed).putLong(number);
    return swarm.transactAsync("r" + number, tx -> tx.put(records, "c" + key, changed));
  }

  @Override
  public void close() {
    swarm.close();
    folder.close();
  }
}
