package io.swarm4j.agent.internal;

/**
 * What a runtime knows about the circumstances of a program's exit. The runtime reports only what
 * it has seen or can prove, and the agent decides the cause.
 *
 * @param stop who has stopped the program, as far as the node has seen
 * @param restartedUnseen whether the exit was not seen, and the engine or machine has provably
 *     restarted since the program last ran
 * @param stopSignal the number of the program's stop signal
 * @param watch how the node knows the time before the exit
 */
public record EndFacts(Stop stop, boolean restartedUnseen, int stopSignal, Watch watch) {
  /** The facts about a program that nobody is known to have disturbed. */
  public static final EndFacts NONE = new EndFacts(Stop.NONE, false, 0);

  public EndFacts(Stop stop, boolean restartedUnseen, int stopSignal) {
    this(stop, restartedUnseen, stopSignal, Watch.LIVE);
  }

  public EndFacts with(Watch other) {
    return new EndFacts(stop, restartedUnseen, stopSignal, other);
  }

  /** The source of the node's knowledge about the time before an exit. */
  public enum Watch {
    /** The node's process has watched the program. */
    LIVE,
    /** The program had exited before the node's process began, but the engine recalls that time. */
    RECALLED,
    /** The program had exited before the node's process began, and nothing records that time. */
    NONE
  }

  /** The sender of a signal that has ended a program. */
  public enum Stop {
    NONE,
    /** This node, possibly in an earlier process. */
    BY_NODE,
    /** Another client of an engine that keeps running. */
    BY_CLIENT,
    /** The engine, because it shuts down. */
    BY_ENGINE
  }
}
