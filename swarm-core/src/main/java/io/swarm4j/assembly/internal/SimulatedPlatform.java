package io.swarm4j.assembly.internal;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A sample application with which the simulator tests stored records, transactions and a
 * controller. An instance runs on one simulated manager. Each operation is a transaction that is
 * identified by a request id.
 */
public interface SimulatedPlatform extends AutoCloseable {

  /**
   * Starts simulated applications that store their own data in the swarm through transactions, and
   * checks their invariants. The core module cannot depend on the transaction API, so a simulation
   * that has that API provides the implementation.
   */
  interface Factory {
    SimulatedPlatform start(Time time, Manager manager, Forwarder forwarder, ReadBarrier reads);

    /**
     * Checks the simulated application's invariants in a committed state, and returns a description
     * of each violation.
     *
     * @param confirmed the ids of the requests that had been reported as successful before {@code
     *     view} was taken
     * @param atRest whether the application's controller has had time to finish all its work
     */
    List<String> problems(View view, Set<String> confirmed, boolean atRest);
  }

  /** Transfers credit from one account to another. */
  CompletionStage<Long> transfer(String request, String from, String to, int amount);

  /**
   * Requests that the simulated platform deploy the given release of an app. Nothing is deployed if
   * the platform already has too many apps.
   *
   * @param request the id of the request
   */
  CompletionStage<Long> deploy(String request, String app, int release);

  /** Removes an app and all objects that the app owns. */
  CompletionStage<Long> remove(String request, String app);

  @Override
  void close();
}
