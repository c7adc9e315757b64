package io.swarm4j.examples.faults;

import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;

/**
 * Generates the client load of a {@link FaultRun}. For each manager, one client creates objects,
 * one reads them, and two overwrite a few values. Each client has its own thread, so a manager
 * whose write hangs is still read from.
 */
final class Clients {
  private static final long WRITE_PAUSE_MILLIS = 50;
  private static final long READ_PAUSE_MILLIS = 20;

  private static final long OVERWRITE_PAUSE_MILLIS = 10;

  /**
   * The pause after a call of which the client does not know whether it took effect. A manager that
   * is down fails every call immediately in this way. Without the pause, these calls would flood
   * the history that is checked for linearizability.
   */
  private static final long BACKOFF_MILLIS = 1_000;

  private final ConfirmedWrites ledger;
  private final Workload workload;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger writes = new AtomicInteger();
  private final ReadWriteLock choice = new ReentrantReadWriteLock(true);
  private volatile Predicate<ManagerProcess> written = any -> true;
  private volatile long minPauseMillis;
  private volatile boolean over;

  Clients(ConfirmedWrites ledger, Workload workload) {
    this.workload = workload;
    this.ledger = ledger;
  }

  /**
   * Starts four clients that send requests to the manager in a loop. One client writes, one checks
   * that earlier writes can be read, and two run operations on shared registers.
   */
  void start(String name, ManagerProcess manager) {
    repeat(name + "-writer", WRITE_PAUSE_MILLIS, () -> write(name, manager));
    repeat(
        name + "-reader",
        READ_PAUSE_MILLIS,
        () -> ledger.read(name, write -> manager.ask("has " + write)));
    for (String client : List.of(name + "/1", name + "/2")) {
      repeat(client, OVERWRITE_PAUSE_MILLIS, () -> overwrite(client, manager));
    }
  }

  /** Makes each client pause for at least the given time between two requests. */
  void slowDown(long millis) {
    minPauseMillis = millis;
  }

  private void overwrite(String client, ManagerProcess manager) throws InterruptedException {
    Workload.Invocation call = workload.begin(client, written.test(manager));
    String answer = manager.ask(RegisterCalls.command(call.operation()));
    Result result = RegisterCalls.result(answer);
    workload.end(call, result);
    if (answer.startsWith(RegisterCalls.UNEXPECTED)) {
      ledger.violation(
          client + " " + call.operation().kind() + " " + call.operation() + ": " + answer);
    } else if (result.equals(Result.UNKNOWN)) {
      Thread.sleep(BACKOFF_MILLIS);
    }
  }

  private interface Request {
    void run() throws InterruptedException;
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
        ledger.countUnknown();
      }
    } finally {
      choice.readLock().unlock();
    }
  }

  private void repeat(String name, long pauseMillis, Request request) {
    Thread thread =
        new Thread(
            () -> {
              try {
                while (!over) {
                  request.run();
                  Thread.sleep(Math.max(pauseMillis, minPauseMillis));
                }
              } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
              }
            },
            name);
    threads.add(thread);
    thread.start();
  }

  /**
   * Restricts writes to the chosen managers, after waiting for the object creations in progress.
   * Reads still go to all managers.
   */
  void writeTo(Predicate<ManagerProcess> chosen) {
    choice.writeLock().lock();
    try {
      written = chosen;
    } finally {
      choice.writeLock().unlock();
    }
  }

  /** Stops the clients and waits for their requests in progress. */
  void stop() throws InterruptedException {
    over = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
