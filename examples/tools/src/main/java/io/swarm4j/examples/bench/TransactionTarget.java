package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import java.util.concurrent.CompletionStage;

/**
 * Writes through the public API of a swarm with three managers in this JVM, each with its own
 * directory. Each write is a transaction with a request id, so the swarm also stores a record of
 * the request for deduplication.
 */
final class TransactionTarget implements CommitTarget {
  private final BenchFolder folder = BenchFolder.make();
  private final Swarm swarm =
      Swarm.builder().managers(3).network(false).dataDirectory(folder.path()).start();
  private final BenchRecords records = new BenchRecords(swarm, "r");

  @Override
  public CompletionStage<?> put(int key, byte[] value) {
    return records.put(key, value);
  }

  @Override
  public void close() {
    swarm.close();
    folder.close();
  }
}
