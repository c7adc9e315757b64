package io.swarm4j.scheduler;

/** Formats counts of tasks and nodes for messages, in singular or plural. */
final class Texts {
  private Texts() {}

  static String tasks(int count) {
    return count == 1 ? "1 task" : count + " tasks";
  }

  static String nodes(int count) {
    return count == 1 ? "1 node" : count + " nodes";
  }
}
