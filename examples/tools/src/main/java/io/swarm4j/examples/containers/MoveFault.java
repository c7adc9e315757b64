package io.swarm4j.examples.containers;

/** A fault that hits one machine at a step of a volume's move. */
record MoveFault(Step step, Victim victim, Kind kind) {
  /** The steps of a move, as the engines show them. */
  enum Step {
    /** The move has been requested, and the database still runs. */
    CHECK,
    /** The database has ended. */
    STOP,
    /** The target unpacks the files. */
    COPY,
    /** The target reads its copy back. */
    VERIFY,
    /** The records have changed, and the target has created the database's container. */
    START
  }

  /** The machine that the fault hits. One machine can have several of these roles. */
  enum Victim {
    SOURCE,
    TARGET,
    LEADER,
    /** The manager that has received the request. */
    CALLER
  }

  enum Kind {
    KILL,
    CUT_OFF,
    POWER_CUT,
    ENGINE_KILL
  }

  /** Returns the fault with a number. Twenty consecutive numbers have each kind at each step. */
  static MoveFault numbered(long number) {
    Kind kind = pick(Kind.values(), number);
    long turn = number / 4 + number / 20;
    // The engines of the other machines take no part in a move.
    return new MoveFault(
        pick(Step.values(), number),
        pick(Victim.values(), kind == Kind.ENGINE_KILL ? turn % 2 : turn + number % 4),
        kind);
  }

  static <T> T pick(T[] values, long number) {
    return values[Math.floorMod(number, values.length)];
  }

  @Override
  public String toString() {
    return kind + " of the " + victim + " at " + step;
  }
}
