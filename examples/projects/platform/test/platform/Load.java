package platform;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs three clients that send requests to an app until this object is closed. */
final class Load implements AutoCloseable {
  final AtomicLong begun = new AtomicLong();
  final AtomicLong answered = new AtomicLong();
  final Set<String> versions = ConcurrentHashMap.newKeySet();

  private final ExecutorService clients = Executors.newCachedThreadPool();
  private volatile boolean closed;

  Load(Members members, String host) {
    for (int i = 0; i < 3; i++) {
      clients.submit(
          () -> {
            while (!closed) {
              visit(members, host);
              Thread.sleep(40);
            }
            return null;
          });
    }
  }

  private void visit(Members members, String host) {
    begun.incrementAndGet();
    try {
      String answer = members.visit(host);
      if (answer.matches("HTTP/1.0 200 OK\r\n\r\n.+\n")) {
        versions.add(answer.substring(answer.indexOf("\r\n\r\n")).strip());
        answered.incrementAndGet();
      }
    } catch (IOException dead) {
      // The router or the task was in the process that was killed.
    }
  }

  /** Stops the clients and waits for their requests in progress. */
  @Override
  public void close() throws InterruptedException {
    closed = true;
    clients.shutdown();
    clients.awaitTermination(1, TimeUnit.MINUTES);
  }
}
