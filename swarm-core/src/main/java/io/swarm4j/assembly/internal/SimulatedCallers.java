package io.swarm4j.assembly.internal;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.util.function.BiConsumer;

/**
 * The programs that run beside the managers in the simulator's story about calls, and the checker
 * that they report to. One instance belongs to one simulated swarm.
 */
public interface SimulatedCallers {
  /** The name and the image of the job that the programs call. It has the parameter {@code id}. */
  String CALLED_JOB = "pay";

  /** The name of a job that runs on a schedule. */
  String SCHEDULED_JOB = "tick";

  /**
   * The parts of a simulation implement this if they know the Java API, which the core does not.
   */
  interface Factory {
    /** Creates the callers; {@code breach} receives a broken invariant and a description. */
    SimulatedCallers callers(Time time, BiConsumer<String, String> breach);
  }

  /** What a program can be told to do. */
  enum Action {
    CALL,
    /** A call while no fault is active, which has to keep its place among the other such calls. */
    CALL_IN_ORDER,
    RUN,
    PUT_ORDER,
    REMOVE_ORDER,
    /** Removes the order and puts it again in two requests, without waiting in between. */
    REPLACE_ORDER,
    /** Adds a line that the order owns, and a charge, in one transaction. */
    ADD_LINE,
    /** Claims a name that an admission hook gives to one record only. */
    CLAIM,
    /** Replaces the program's watch by a new one. */
    WATCH,
    /** Begins a write, and cancels it after a second. Only while the manager is cut off. */
    CANCELLED_WRITE
  }

  /** The program beside one manager, for one life of its process. */
  interface Program extends AutoCloseable {
    /** Begins an action; {@code number} is unique within the story. */
    void act(Action action, int number);

    @Override
    void close();
  }

  Program start(Manager manager, Forwarder forwarder, ReadBarrier reads);

  /** Checks a commit, whose time is the true time. Gets each revision once. */
  void committed(Commit commit);

  /** Checks what must hold once all faults have ended and all calls have had their time. */
  void atRest(View view);
}
