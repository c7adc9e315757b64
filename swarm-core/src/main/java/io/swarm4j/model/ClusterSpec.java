package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.FailoverTiming;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a swarm.
 *
 * @param name always {@code default}
 * @param labels free-form metadata
 * @param taskHistoryLimit number of ended tasks to keep for each slot; negative keeps all
 * @param specHistoryLimit number of earlier specs to keep for each service
 * @param heartbeatPeriod how often nodes send heartbeats; at least 10 ms
 * @param orphanAfter time after which the swarm gives up the tasks of a node that stays down
 * @param addressPools ranges from which networks get their subnets
 * @param subnetPrefix prefix length of those subnets
 * @param certificateExpiry life of node certificates, at least one hour
 * @param stormLimit share of all tasks, 0 to 1, that may move from lost nodes to others at the same
 *     time, but at least one task; 0 for no limit
 * @param autoLock whether a restarted manager needs the unlock key
 * @param raftSettings numbers that clients of Docker's API read again, by their names there: the
 *     settings of its own log, which have no effect, and {@code ForceRotate}
 * @param replicaLimit maximum number of tasks of a service, so that a typing error cannot use up
 *     all memory; 0 for a million
 * @param quotas what services with a label may ask for together
 * @param rebalance whether running tasks move to nodes that join, return or become active, as if
 *     you had asked for it each time
 * @param historyAge how long the swarm remembers what has happened to services, tasks and nodes; by
 *     default 7 days, zero for no history
 * @param historyBytes how large that history may become; by default 8 MB
 * @param dataPathPort UDP port on which the kernel's data plane carries overlays between nodes,
 *     1024 to 49151; 0 for {@link #DEFAULT_DATA_PATH_PORT}. It is fixed when the swarm begins
 * @param failover the time within which the tasks of a node that dies run elsewhere, fenced ones
 *     and those of the leader too; 2 s to 10 min. It takes the place of {@code heartbeatPeriod} and
 *     of the time of each {@link DisconnectPolicy.Fence}. Null for Docker's timing
 * @param scopePolicy the policy of all named scopes, as far as they have none; null for none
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
    @SinceLevel(2) List<Quota> quotas,
    boolean rebalance,
    Duration historyAge,
    long historyBytes,
    @SinceLevel(2) int dataPathPort,
    @SinceLevel(3) @Nullable Duration failover,
    @SinceLevel(4) @Nullable ScopePolicy scopePolicy)
    implements ClusterSpecBuilder.With {

  /** The port that is registered for VXLAN. */
  public static final int DEFAULT_DATA_PATH_PORT = 4789;

  private static final String ONLY_NAME = "default";
  private static final Duration USUAL_HISTORY = Duration.ofDays(7);
  private static final long USUAL_HISTORY_BYTES = 8_000_000;
  private static final long MIN_HISTORY_BYTES = 10_000;
  private static final long MAX_HISTORY_BYTES = 1_000_000_000;
  private static final int USUAL_REPLICA_LIMIT = 1_000_000;
  private static final Duration MIN_HEARTBEAT = Duration.ofMillis(10);

  /** Docker's defaults. */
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
          false);

  /** With the default limit of replicas. */
  public ClusterSpec(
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
      boolean autoLock) {
    this(
        name,
        labels,
        taskHistoryLimit,
        specHistoryLimit,
        heartbeatPeriod,
        orphanAfter,
        addressPools,
        subnetPrefix,
        certificateExpiry,
        stormLimit,
        autoLock,
        Map.of(),
        0);
  }

  /** Without quotas. */
  public ClusterSpec(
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
      int replicaLimit) {
    this(
        name,
        labels,
        taskHistoryLimit,
        specHistoryLimit,
        heartbeatPeriod,
        orphanAfter,
        addressPools,
        subnetPrefix,
        certificateExpiry,
        stormLimit,
        autoLock,
        raftSettings,
        replicaLimit,
        List.of(),
        false,
        USUAL_HISTORY,
        0,
        0);
  }

  /** With Docker's timing. */
  public ClusterSpec(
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
      int dataPathPort) {
    this(
        name,
        labels,
        taskHistoryLimit,
        specHistoryLimit,
        heartbeatPeriod,
        orphanAfter,
        addressPools,
        subnetPrefix,
        certificateExpiry,
        stormLimit,
        autoLock,
        raftSettings,
        replicaLimit,
        quotas,
        rebalance,
        historyAge,
        historyBytes,
        dataPathPort,
        null);
  }

  /** Without a policy for scopes. */
  public ClusterSpec(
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
      @Nullable Duration failover) {
    this(
        name,
        labels,
        taskHistoryLimit,
        specHistoryLimit,
        heartbeatPeriod,
        orphanAfter,
        addressPools,
        subnetPrefix,
        certificateExpiry,
        stormLimit,
        autoLock,
        raftSettings,
        replicaLimit,
        quotas,
        rebalance,
        historyAge,
        historyBytes,
        dataPathPort,
        failover,
        null);
  }

  public ClusterSpec {
    name = Copies.or(name, ONLY_NAME);
    labels = Copies.map(labels);
    addressPools = Copies.list(addressPools);
    raftSettings = Copies.map(raftSettings);
    quotas = Copies.list(quotas);
    replicaLimit = replicaLimit == 0 ? USUAL_REPLICA_LIMIT : replicaLimit;
    historyAge = Copies.or(historyAge, USUAL_HISTORY);
    historyBytes = historyBytes == 0 ? USUAL_HISTORY_BYTES : historyBytes;
    dataPathPort = dataPathPort == DEFAULT_DATA_PATH_PORT ? 0 : dataPathPort; // for older nodes
    Check check = Check.of("ClusterSpec");
    check
        .that(name.equals(ONLY_NAME), "name", name, ONLY_NAME)
        .that(replicaLimit >= 1, "replicaLimit", replicaLimit, "1 or more")
        .that(specHistoryLimit >= 1, "specHistoryLimit", specHistoryLimit, "1 or more")
        .that(
            heartbeatPeriod.compareTo(MIN_HEARTBEAT) >= 0,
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
            certificateExpiry.compareTo(Duration.ofHours(1)) >= 0,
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
            "at least one range");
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

  /** The port of overlays, with the default filled in. */
  public int effectiveDataPathPort() {
    return dataPathPort == 0 ? DEFAULT_DATA_PATH_PORT : dataPathPort;
  }
}
