package io.swarm4j.scheduler.internal;

/** Formats counts of tasks and nodes for messages, in singular or plural. */
public final class Texts {
  private Texts() {}

  static String tasks(int count) {
    return count == 1 ? "1 task" : count + " tasks";
  }

  public static String nodes(int count) {
    return count == 1 ? "1 node" : count + " nodes";
  }
}
