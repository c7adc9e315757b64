package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.RecordText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that apply to a whole swarm.
 *
 * <p>Instances are immutable and can be shared between threads. Start from {@link #DEFAULT}, which
 * has the defaults given below, and derive a spec with the {@code with} methods. Pass the result to
 * {@code Swarm.builder().cluster}, or change a running swarm with {@code Swarm.update}.
 *
 * @param name the name of the spec, which must be {@code default} or null
 * @param labels free-form metadata
 * @param taskHistoryLimit the number of finished tasks to keep for each slot, or a negative number
 *     to keep all. The default is 5
 * @param specHistoryLimit the number of earlier specs to keep for each service, at least 1. The
 *     default is 10
 * @param heartbeatPeriod the interval between the heartbeats of a node, at least 10 ms. The default
 *     is 5 seconds
 * @param orphanAfter the time for which a node must be down before its tasks are marked as
 *     orphaned. The default is 24 hours
 * @param addressPools the address ranges from which networks receive their subnets. The default is
 *     {@code 10.0.0.0/8}
 * @param subnetPrefix the prefix length of the subnets that are taken from the pools, at most 30.
 *     The default is 24
 * @param certificateExpiry the lifetime of node certificates, at least one hour. The default is 90
 *     days
 * @param stormLimit the fraction of all tasks, from 0 to 1, that may be rescheduled from lost nodes
 *     at the same time. At least one task may always be rescheduled. The default is 0, which means
 *     no limit
 * @param autoLock whether a restarted manager needs the unlock key. The default is false
 * @param raftSettings values that are stored only so that Docker clients can read them back, keyed
 *     by their names in Docker's API. They are Docker's Raft settings, which have no effect, and
 *     the counter {@code ForceRotate}
 * @param replicaLimit the maximum number of tasks of one service, or 0 for the default of one
 *     million. The limit prevents a typing error from exhausting the manager's memory
 * @param quotas the limits for groups of services that share a label. There are none by default
 * @param rebalance whether the swarm rebalances running tasks automatically whenever a node joins,
 *     returns or becomes active. The default is false
 * @param historyAge how long the swarm keeps the history of services, tasks and nodes; null means 7
 *     days, and zero disables the history
 * @param historyBytes the maximum size of the history in bytes, from 10 kB to 1 GB, or 0 for the
 *     default of 8 MB
 * @param dataPathPort the UDP port on which the kernel data plane carries overlay traffic, from
 *     1024 to 49151, or 0 for {@link #DEFAULT_DATA_PATH_PORT}. The port cannot be changed after the
 *     swarm is created
 * @param failover the time within which the tasks of a dead node run on another node, from 2
 *     seconds to 10 minutes, or null for Docker's timing. The time also covers fenced tasks and the
 *     death of the leader. It overrides {@code heartbeatPeriod} and the duration of every {@link
 *     DisconnectPolicy.Fence}. The default is null
 * @param scopePolicy the policy that named scopes inherit, or null for none. A scope's own policy
 *     takes precedence
 */
@RecordBuilder
public record ClusterSpec(
    String name,
    Map<String, String> labels,
    int taskHistoryLimit,
    int specHistoryLimit,
    Duration heartbeatPeriod,
    Duration orphanAfter,
    List<Subnet> addressPools,
    int subnetPrefix,
    Duration certificateExpiry,
    double stormLimit,
    boolean autoLock,
    Map<String, Long> raftSettings,
    int replicaLimit,
    List<Quota> quotas,
    boolean rebalance,
    Duration historyAge,
    long historyBytes,
    int dataPathPort,
    @Nullable Duration failover,
    @Nullable ScopePolicy scopePolicy)
    implements ClusterSpecBuilder.With {

  /**
   * The default UDP port for overlay traffic, which is the port that IANA has registered for VXLAN.
   *
   * @since 0.2.0
   */
  public static final int DEFAULT_DATA_PATH_PORT = 4789;

  private static final String ONLY_NAME = "default";
  private static final Duration DEFAULT_HISTORY_AGE = Duration.ofDays(7);
  private static final long DEFAULT_HISTORY_BYTES = 8_000_000;
  private static final long MIN_HISTORY_BYTES = 10_000;
  private static final long MAX_HISTORY_BYTES = 1_000_000_000;
  private static final int DEFAULT_REPLICA_LIMIT = 1_000_000;
  private static final Duration MIN_HEARTBEAT = Duration.ofMillis(10);

  /** The default settings, which follow those of Docker. */
  public static final ClusterSpec DEFAULT =
      new ClusterSpec(
          ONLY_NAME,
          Map.of(),
          5,
          10,
          Duration.ofSeconds(5),
          Duration.ofHours(24),
          List.of(Subnet.parse("10.0.0.0/8")),
          24,
          Duration.ofDays(90),
          0,
          false,
          Map.of(),
          0,
          List.of(),
          false,
          DEFAULT_HISTORY_AGE,
          0,
          0,
          null,
          null);

  /**
   * Creates and validates the settings of a swarm.
   *
   * @param name the name of the spec, which must be {@code default} or null
   * @param labels free-form metadata
   * @param taskHistoryLimit the number of finished tasks to keep for each slot, or a negative
   *     number to keep all
   * @param specHistoryLimit the number of earlier specs to keep for each service, at least 1
   * @param heartbeatPeriod the interval between the heartbeats of a node, at least 10 ms
   * @param orphanAfter the time for which a node must be down before its tasks are marked as
   *     orphaned
   * @param addressPools the address ranges from which networks receive their subnets
   * @param subnetPrefix the prefix length of the subnets that are taken from the pools, at most 30
   * @param certificateExpiry the lifetime of node certificates, at least one hour
   * @param stormLimit the fraction of all tasks, from 0 to 1, that may be rescheduled from lost
   *     nodes at the same time
   * @param autoLock whether a restarted manager needs the unlock key
   * @param raftSettings values that are stored only so that Docker clients can read them back,
   *     keyed by their names in Docker's API
   * @param replicaLimit the maximum number of tasks of one service, or 0 for the default of one
   *     million
   * @param quotas the limits for groups of services that share a label
   * @param rebalance whether the swarm rebalances running tasks automatically whenever a node
   *     joins, returns or becomes active
   * @param historyAge how long the swarm keeps the history of services, tasks and nodes; null means
   *     7 days, and zero disables the history
   * @param historyBytes the maximum size of the history in bytes, from 10 kB to 1 GB, or 0 for the
   *     default of 8 MB
   * @param dataPathPort the UDP port on which the kernel data plane carries overlay traffic, from
   *     1024 to 49151, or 0 for {@link #DEFAULT_DATA_PATH_PORT}
   * @param failover the time within which the tasks of a dead node run on another node, from 2
   *     seconds to 10 minutes, or null for Docker's timing
   * @param scopePolicy the policy that named scopes inherit, or null for none
   * @throws InvalidSpecException if a setting is out of range, there is no address pool, or two
   *     quotas have the same label and value
   * @since 0.4.0
   */
  public ClusterSpec {
    name = Copies.or(name, ONLY_NAME);
    labels = Copies.map(labels);
    addressPools = Copies.list(addressPools);
    raftSettings = Copies.map(raftSettings);
    quotas = Copies.list(quotas);
    replicaLimit = replicaLimit == 0 ? DEFAULT_REPLICA_LIMIT : replicaLimit;
    historyAge = Copies.or(historyAge, DEFAULT_HISTORY_AGE);
    historyBytes = historyBytes == 0 ? DEFAULT_HISTORY_BYTES : historyBytes;
    // The default port is stored as 0, so that specs with the same effective port are equal.
    dataPathPort = dataPathPort == DEFAULT_DATA_PATH_PORT ? 0 : dataPathPort;
    Check check = Check.of("ClusterSpec");
    check
        .that(name.equals(ONLY_NAME), "name", name, ONLY_NAME)
        .that(replicaLimit >= 1, "replicaLimit", replicaLimit, "1 or more")
        .that(specHistoryLimit >= 1, "specHistoryLimit", specHistoryLimit, "1 or more")
        .that(
            heartbeatPeriod != null && heartbeatPeriod.compareTo(MIN_HEARTBEAT) >= 0,
            "heartbeatPeriod",
            heartbeatPeriod,
            "at least 10ms")
        .duration(heartbeatPeriod, "heartbeatPeriod")
        .duration(orphanAfter, "orphanAfter")
        .duration(historyAge, "historyAge")
        .that(
            historyBytes >= MIN_HISTORY_BYTES && historyBytes <= MAX_HISTORY_BYTES,
            "historyBytes",
            historyBytes,
            "from " + MIN_HISTORY_BYTES + " to " + MAX_HISTORY_BYTES)
        .that(
            certificateExpiry != null && certificateExpiry.compareTo(Duration.ofHours(1)) >= 0,
            "certificateExpiry",
            certificateExpiry,
            "at least 1h0m0s")
        .that(
            dataPathPort == 0 || (dataPathPort >= 1024 && dataPathPort <= 49_151),
            "dataPathPort",
            dataPathPort,
            "1024 to 49151")
        .that(stormLimit >= 0 && stormLimit <= 1, "stormLimit", stormLimit, "0 (no limit) to 1")
        .that(
            !addressPools.isEmpty(),
            Fault.Code.MISSING,
            "addressPools",
            addressPools,
            "at least one address range, such as 10.0.0.0/8");
    for (Subnet pool : addressPools) {
      check.that(
          subnetPrefix >= pool.prefix() && subnetPrefix <= 30,
          "subnetPrefix",
          subnetPrefix,
          "from " + pool.prefix() + " to 30");
    }
    FailoverTiming.check(check, failover);
    check.unique(quotas, quota -> quota.label() + "=" + quota.value(), "quotas").orThrow();
  }

  /**
   * {@return the UDP port for overlay traffic, which is {@link #DEFAULT_DATA_PATH_PORT} if no port
   * is set}
   *
   * @since 0.2.0
   */
  public int effectiveDataPathPort() {
    return dataPathPort == 0 ? DEFAULT_DATA_PATH_PORT : dataPathPort;
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
