package io.swarm4j.examples.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;

/**
 * The load of a run: one writer and one reader for each manager. They do not wait for each other,
 * so a manager whose write hangs is still read from.
 */
final class Clients {
  private static final long WRITE_PAUSE_MILLIS = 50;
  private static final long READ_PAUSE_MILLIS = 20;

  private final ConfirmedWrites ledger;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger writes = new AtomicInteger();
  private final ReadWriteLock choice = new ReentrantReadWriteLock(true);
  private Predicate<ManagerProcess> written = any -> true;
  private volatile boolean over;

  Clients(ConfirmedWrites ledger) {
    this.ledger = ledger;
  }

  /** Begins to write to a manager, and to read from it. */
  void start(String name, ManagerProcess manager) {
    repeat(name + "-writer", WRITE_PAUSE_MILLIS, () -> write(name, manager));
    repeat(
        name + "-reader",
        READ_PAUSE_MILLIS,
        () -> ledger.read(name, write -> manager.ask("has " + write)));
  }

  private void write(String name, ManagerProcess manager) {
    choice.readLock().lock();
    try {
      if (!written.test(manager)) {
        return;
      }
      String write = name + "-" + writes.incrementAndGet();
      if (manager.ask("write " + write).startsWith("OK")) {
        ledger.confirm(write);
      } else {
        ledger.doubt();
      }
    } finally {
      choice.readLock().unlock();
    }
  }

  private void repeat(String name, long pauseMillis, Runnable request) {
    Thread thread =
        new Thread(
            () -> {
              try {
                while (!over) {
                  request.run();
                  Thread.sleep(pauseMillis);
                }
              } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
              }
            },
            name);
    threads.add(thread);
    thread.start();
  }

  /** Chooses the managers that get writes, once those under way have ended. All are read from. */
  void writeTo(Predicate<ManagerProcess> chosen) {
    choice.writeLock().lock();
    try {
      written = chosen;
    } finally {
      choice.writeLock().unlock();
    }
  }

  /** Waits for the requests that are under way. */
  void stop() throws InterruptedException {
    over = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
