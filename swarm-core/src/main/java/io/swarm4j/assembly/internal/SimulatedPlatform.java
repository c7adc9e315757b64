package io.swarm4j.assembly.internal;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A program with records, transactions and a controller, as it runs beside one simulated manager.
 * Each request has an id, and fails or completes like a transaction.
 */
public interface SimulatedPlatform extends AutoCloseable {

  /** The parts of a simulation implement it if they know transactions, which the core does not. */
  interface Factory {
    SimulatedPlatform start(Time time, Manager manager, Forwarder forwarder, ReadBarrier reads);

    /**
     * What is wrong with a committed state, in words.
     *
     * @param confirmed ids of requests that were confirmed before it
     * @param atRest whether the controller has had time to do all its work
     */
    List<String> problems(View view, Set<String> confirmed, boolean atRest);
  }

  /** Moves credit between two accounts. */
  CompletionStage<Long> transfer(String request, String from, String to, int amount);

  /** Asks for a release of an app, unless there are too many apps. */
  CompletionStage<Long> deploy(String request, String app, int release);

  /** Removes an app with all that it owns. */
  CompletionStage<Long> remove(String request, String app);

  @Override
  void close();
}
