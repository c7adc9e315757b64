package io.swarm4j.network.dataplane;

/**
 * The traffic that a data plane has carried since it started.
 *
 * @param connections the number of TCP connections and UDP flows that clients have opened
 * @param open the number of connections and flows that are still open
 * @param refused the number of connections that were rejected because no task could accept them
 * @param failedConnects the number of failed attempts to connect to a task
 * @param fromClients the number of bytes that clients have sent
 * @param toClients the number of bytes that tasks have sent
 * @param names the number of DNS queries
 * @since 0.2.0
 */
public record TrafficCounts(
    long connections,
    long open,
    long refused,
    long failedConnects,
    long fromClients,
    long toClients,
    long names) {

  /** The counts of a data plane that has carried no traffic. */
  public static final TrafficCounts NONE = new TrafficCounts(0, 0, 0, 0, 0, 0, 0);
}
