package io.swarm4j.examples.soak;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import java.util.Locale;
import java.util.Map;

/**
 * A client that repeatedly increments a counter in the swarm's state, and reads it back after each
 * confirmed write. The counter is a label of a service without tasks, so the stored state does not
 * grow.
 */
final class Writes implements AutoCloseable {
  private static final long PAUSE_MILLIS = 20;
  private static final String SERVICE = "counter";
  private static final String LABEL = "count";

  private final Swarm swarm;
  private final Thread client;
  private int written;
  private int confirmed;
  private int unknown;
  private int lost;
  private volatile boolean over;

  Writes(Swarm swarm) {
    this.swarm = swarm;
    client = new Thread(this::write, "soak-writer");
    client.setDaemon(true);
  }

  void start() {
    swarm.services().create(ServiceSpec.of(SERVICE, "none").withReplicas(0).withLabels(label(0)));
    client.start();
  }

  private static Map<String, String> label(int count) {
    return Map.of(LABEL, Integer.toString(count));
  }

  private void write() {
    for (int count = 1; !over; count++) {
      int next = count;
      try {
        swarm.services().update(SERVICE, spec -> spec.withLabels(label(next)));
        confirm(next);
        check();
        Thread.sleep(PAUSE_MILLIS);
      } catch (SwarmException unheard) {
        countUnknown();
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private synchronized void confirm(int count) {
    confirmed = count;
    written++;
  }

  /** Counts a failed write, which may or may not have been committed. */
  private synchronized void countUnknown() {
    unknown++;
  }

  /**
   * Reads the counter that this client keeps in a service label. If the counter is lower than the
   * last value that the swarm confirmed, this method counts one lost write.
   */
  synchronized void check() {
    String text = swarm.services().get(SERVICE).spec().labels().get(LABEL);
    if (text == null || Integer.parseInt(text) < confirmed) {
      lost++;
    }
  }

  synchronized int lost() {
    return lost;
  }

  synchronized String report() {
    return String.format(
        Locale.ROOT,
        "%,d writes confirmed, %d with an unknown outcome, %d lost",
        written,
        unknown,
        lost);
  }

  @Override
  public void close() throws InterruptedException {
    over = true;
    client.join();
  }
}
