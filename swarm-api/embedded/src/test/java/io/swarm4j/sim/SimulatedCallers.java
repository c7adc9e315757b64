package io.swarm4j.sim;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * The simulated client programs that run on each manager in the simulator's {@code calls} scenario,
 * together with the checks of what they observe. Each instance belongs to one simulated swarm.
 */
public interface SimulatedCallers {
  /** The name and the image of the job that the programs call. It has the parameter {@code id}. */
  String CALLED_JOB = "pay";

  /** The name of a job that runs on a schedule. */
  String SCHEDULED_JOB = "tick";

  /** The name of the job for which the programs enqueue requests. */
  String QUEUED_JOB = "mail";

  /** The scope of {@link #QUEUED_JOB}, if the scenario creates that scope. */
  String TENANT = "acme";

  /** The optional parameter of the tenant's job. */
  String NOTE = "note";

  /** The correct constraint of the tenant's job. */
  String CONSTRAINT = "node.role==worker";

  /** The usual deadline of the tenant's job. */
  Duration DEADLINE = Duration.ofSeconds(30);

  /** Lets the parts of a simulation supply the client programs, with or without a defect. */
  interface Factory {
    /**
     * Creates the client programs for one simulated swarm.
     *
     * @param breach receives the name and a description of each violated invariant
     */
    SimulatedCallers callers(Time time, BiConsumer<String, String> breach);
  }

  /** The operations that a scenario can make a simulated client program perform. */
  enum Action {
    CALL,
    /**
     * Calls the job while no fault is active. The runs of such calls must start in the order in
     * which the calls were made.
     */
    CALL_IN_ORDER,
    RUN,
    PUT_ORDER,
    REMOVE_ORDER,
    /**
     * Removes the {@code order} record and writes it again. The second request is sent without
     * waiting for the first.
     */
    REPLACE_ORDER,
    /**
     * Writes two records in one transaction. One is a {@code line} record that is owned by the
     * {@code order} record, and the other is a {@code charge} record.
     */
    ADD_LINE,
    /**
     * Writes a record that claims a name. An admission hook rejects the write if another record has
     * already claimed that name.
     */
    CLAIM,
    /** Closes the program's watch on the {@code order} records, and starts a new watch. */
    WATCH,
    /**
     * Starts a write and cancels it after one second. This action must be used only while the
     * program's manager is isolated from the other managers.
     */
    CANCELLED_WRITE,
    ENQUEUE,
    /** Enqueues several requests at once, so that they share a write. */
    ENQUEUE_FROM_THREADS,
    /** Enqueues a request with a due time and a key of its own. */
    ENQUEUE_FOR_LATER,
    /** Enqueues a request with a key that all programs use. */
    ENQUEUE_SHARED_KEY,
    CANCEL_REQUEST,
    POSTPONE_REQUEST,
    RETRY_REQUEST,
    /** Cancels the run of a request. */
    CANCEL_ATTEMPT,
    /** Gives the queued job a constraint that matches no node. */
    MISTYPE_CONSTRAINT,
    /** Gives the queued job a deadline that no attempt meets. */
    SHORTEN_DEADLINE,
    /** Removes {@link #NOTE} from the queued job, which blocks the requests that have it. */
    DROP_NOTE,
    CORRECT_JOB,
    /** Enqueues a request with {@link #NOTE} and a key, which is due in a few seconds. */
    ENQUEUE_WITH_NOTE,
    /** Enqueues the key of {@link #ENQUEUE_WITH_NOTE} while that request is blocked. */
    ENQUEUE_KEY_OF_NOTE,
    /** Enqueues requests until the scope has no bytes left. */
    FILL_QUEUE,
    CALL_QUEUED_JOB,
    /** Checks that the requests that cannot run show a problem. */
    INSPECT_PROBLEMS,
    /** Also checks that all other requests have ended. */
    INSPECT_QUEUE
  }

  /**
   * The simulated client program on one manager. A new instance is created each time the manager's
   * process starts.
   */
  interface Program extends AutoCloseable {
    /**
     * Starts an action without waiting for its result.
     *
     * @param number identifies the action, and must be unique within the scenario
     */
    void act(Action action, int number);

    @Override
    void close();
  }

  Program start(Manager manager, Forwarder forwarder, ReadBarrier reads);

  /**
   * Checks a commit against the invariants. This method is called once for each revision. The
   * commit's timestamp is the simulator's true time, unaffected by any clock skew.
   */
  void committed(Commit commit);

  /** Receives the environments of all tasks that the machines are running now. */
  void running(List<Map<String, String>> environments);

  /**
   * Receives each task that starts in a scenario without crashes.
   *
   * @param finished completes when the task has ended, with whether it had done its work
   */
  void started(Map<String, String> environment, CompletionStage<Boolean> finished);

  /**
   * Checks the invariants that must hold at the end of the scenario, when all faults have ended and
   * all calls have had time to complete.
   */
  void atRest(View view);
}
