package io.swarm4j.examples.containers;

import java.io.IOException;
import java.util.List;

/** A way to run PostgreSQL and Adminer, which a {@link Sequence} takes through its events. */
interface Application {
  /** Returns the filter of {@code docker ps} that selects the servers of the database's volume. */
  String databaseFilter();

  /** Returns the command that starts the application, and writes the files that it needs. */
  List<String> command(Setup setup) throws IOException, InterruptedException;

  /** Checks whether the output of a run says that all services are up. */
  boolean isUp(String output);

  /** Makes a running application remove its containers and end. */
  default void close(Launch running, Setup setup) throws IOException, InterruptedException {
    running.pressEnter();
    running.awaitEnd();
  }

  /**
   * Checks what the application promises beyond its database and its web service, after a start.
   *
   * @throws Violation if a promise is broken
   */
  void check(String output, Setup setup) throws IOException, InterruptedException;

  /** Describes the confirmed work that is not finished yet, or returns an empty string. */
  default String openWork() throws IOException, InterruptedException {
    return "";
  }

  /** Returns how often the application has repeated work. */
  default long repetitions() throws IOException, InterruptedException {
    return 0;
  }
}
