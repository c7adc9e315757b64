package io.swarm4j.stream;

import java.util.List;

/** Receives the merged log lines of several tasks. Its methods are never called concurrently. */
public interface LogReceiver {

  /** Called for each log line. */
  void entry(LogEntry entry);

  /**
   * Called when some output of a task is missing at this point of the stream. If the logs are being
   * followed, more output of that task may arrive when its node is reachable again.
   */
  default void gap(LogGap gap) {}

  /**
   * Called once after the last line, unless the subscription was closed earlier. If the manager is
   * demoted, leaves, detaches or closes, the log ends early, after a gap.
   *
   * @param gaps all gaps that were reported during the subscription
   */
  default void end(List<LogGap> gaps) {}
}
