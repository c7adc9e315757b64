package io.swarm4j.examples.soak;

import io.swarm4j.examples.apps.HttpGet;
import io.swarm4j.examples.apps.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Runs HTTP clients that call a service until this object is closed, and counts the outcomes. This
 * class is thread-safe.
 */
final class Requests implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final long PAUSE_MILLIS = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LAST_MOMENT = Duration.ofMillis(500);

  private final List<Thread> clients = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int answered;
  private int cutOff;
  private long lastLoss = System.nanoTime() - TIMEOUT.toNanos();
  private volatile boolean over;

  /** Starts the clients, which send requests to {@code server}. */
  void start(InetSocketAddress server) {
    for (int i = 0; i < CLIENTS; i++) {
      Thread client = new Thread(() -> call(server), "soak-client-" + i);
      client.setDaemon(true);
      clients.add(client);
      client.start();
    }
  }

  private void call(InetSocketAddress server) {
    while (!over) {
      long begin = System.nanoTime();
      try {
        Reply reply = HttpGet.of(server, "/", TIMEOUT);
        count(begin, reply.isOk() ? null : reply.status() + " " + reply.body().strip());
        Thread.sleep(PAUSE_MILLIS);
      } catch (IOException failure) {
        count(begin, failure.toString());
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private synchronized void count(long begin, @Nullable String failure) {
    if (failure == null) {
      answered++;
    } else if (begin <= lastLoss) {
      cutOff++;
    } else {
      failures.add(failure);
    }
  }

  /**
   * Records that the test is about to make a node fail. A request that starts no later than half a
   * second from now is then allowed to fail, and is not counted as a failure.
   */
  synchronized void losesNode() {
    lastLoss = System.nanoTime() + LAST_MOMENT.toNanos();
  }

  synchronized int failed() {
    return failures.size();
  }

  synchronized String report() {
    return String.format(
        Locale.ROOT,
        "%,d requests answered, %d cut off with a lost node, %d failed%s",
        answered,
        cutOff,
        failures.size(),
        failures.isEmpty() ? "" : ", first: " + failures.get(0));
  }

  @Override
  public void close() throws InterruptedException {
    over = true;
    for (Thread client : clients) {
      client.join();
    }
  }
}
