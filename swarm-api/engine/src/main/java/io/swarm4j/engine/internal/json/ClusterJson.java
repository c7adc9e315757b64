package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ClusterSpecBuilder;
import io.swarm4j.model.Fault;
import io.swarm4j.node.NewSecrets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the swarm's settings and the Engine API's {@code SwarmSpec} and {@code
 * ClusterInfo}.
 */
public final class ClusterJson {
  private static final String ELECTION = "ElectionTick";
  private static final String HEARTBEAT = "HeartbeatTick";
  private static final String KEPT = "KeepOldSnapshots";
  private static final String FORCED = "ForceRotate";

  /**
   * The names and default values of Docker's Raft settings. They are stored and returned to
   * clients, but do not affect this library's Raft log.
   */
  private static final Map<String, Long> RAFT = raft();

  private ClusterJson() {}

  private static Map<String, Long> raft() {
    Map<String, Long> values = new LinkedHashMap<>();
    values.put("SnapshotInterval", 10_000L);
    values.put(KEPT, 0L);
    values.put("LogEntriesForSlowFollowers", 500L);
    values.put(ELECTION, 10L);
    values.put(HEARTBEAT, 1L);
    return values;
  }

  /**
   * The result of parsing a {@code SwarmSpec}.
   *
   * @param spec the requested settings of the swarm
   * @param root the root certificate to rotate to, or null to keep the current root
   */
  public record Wanted(ClusterSpec spec, NewSecrets.@Nullable Root root) {}

  /**
   * Parses a {@code SwarmSpec}.
   *
   * @param present the current settings, which supply the values that the request omits or that the
   *     Engine API cannot express
   */
  public static Wanted read(Fields fields, ClusterSpec present) {
    ClusterSpecBuilder spec = ClusterSpecBuilder.builder(present);
    spec.name(fields.text("Name", "default")).labels(fields.map("Labels"));
    fields.object(
        "Orchestration",
        orchestration -> {
          Integer limit = orchestration.maybeInteger("TaskHistoryRetentionLimit");
          return limit == null ? spec : spec.taskHistoryLimit(limit);
        });
    fields.object(
        "Raft",
        raft -> {
          Map<String, Long> settings = new LinkedHashMap<>(present.raftSettings());
          for (String name : RAFT.keySet()) {
            Long given = raft.maybeNumber(name);
            // Keeps the current setting if the client sends no value or 0. The exception is
            // KeepOldSnapshots, for which 0 is a real value.
            if (given != null && (given != 0 || name.equals(KEPT))) {
              settings.put(name, given);
            }
          }
          // Validates the Raft settings only if this request changes them, so that invalid settings
          // that were stored earlier do not block other updates.
          if (!settings.equals(present.raftSettings())) {
            checkTicks(settings);
          }
          return spec.raftSettings(settings);
        });
    fields.object(
        "Dispatcher",
        dispatcher -> {
          Duration period = dispatcher.nanos("HeartbeatPeriod");
          return period == null || period.isZero() ? spec : spec.heartbeatPeriod(period);
        });
    fields.object(
        "TaskDefaults",
        defaults -> {
          defaults.rejectIfSet("LogDriver", "set the log driver on each service instead");
          return spec;
        });
    fields.object(
        "EncryptionConfig", encryption -> spec.autoLock(encryption.flag("AutoLockManagers")));
    NewSecrets.Root root =
        fields.object(
            "CAConfig",
            authority -> {
              authority.rejectIfSet(
                  "ExternalCAs",
                  "the swarm signs node certificates with its own certificate authority; to use"
                      + " your own root, set SigningCACert and SigningCAKey instead");
              Duration expiry = authority.nanos("NodeCertExpiry");
              if (expiry != null && !expiry.isZero()) {
                spec.certificateExpiry(expiry);
              }
              return root(authority, spec);
            });
    return new Wanted(spec.build(), root);
  }

  /**
   * Checks that the election tick exceeds the heartbeat tick. A value of 0 counts as the default,
   * because the docker CLI sends 0 for unset values.
   */
  private static void checkTicks(Map<String, Long> settings) {
    Map<String, Long> all = new LinkedHashMap<>(RAFT);
    settings.forEach((name, value) -> all.computeIfPresent(name, (_, u) -> value == 0 ? u : value));
    long election = all.getOrDefault(ELECTION, 0L);
    long heartbeat = all.getOrDefault(HEARTBEAT, 0L);
    Check.of("Raft")
        .that(
            election > heartbeat,
            Fault.Code.CONTRADICTION,
            ELECTION,
            election,
            "more than the " + HEARTBEAT + " of " + heartbeat)
        .orThrow();
  }

  /**
   * Returns the new root certificate that a swarm update request asks for, or null if it asks for
   * no rotation. The {@code ForceRotate} counter in the request forces a rotation only if it
   * differs from the counter in the stored spec. Sending the same spec again therefore does not
   * rotate again.
   */
  private static NewSecrets.@Nullable Root root(Fields authority, ClusterSpecBuilder spec) {
    Map<String, Long> settings = new LinkedHashMap<>(spec.raftSettings());
    long last = settings.getOrDefault(FORCED, 0L);
    Long given = authority.maybeNumber(FORCED);
    boolean forced = given != null && given != last;
    if (forced) {
      settings.put(FORCED, given);
      spec.raftSettings(settings);
    }
    String certificate = authority.text("SigningCACert", "");
    String key = authority.text("SigningCAKey", "");
    return forced || !certificate.isEmpty() ? new NewSecrets.Root(certificate, key) : null;
  }

  /** Converts the cluster object to the {@code ClusterInfo} that {@code docker info} shows. */
  public static ObjectNode write(Cluster cluster) {
    ClusterSpec spec = cluster.spec();
    ObjectNode node = Json.stored(cluster.id(), cluster.meta());
    node.set("Spec", spec(spec));
    Authority authority = cluster.authority();
    node.set("TLSInfo", new TlsJson(authority).ofSwarm());
    node.put("RootRotationInProgress", authority != null && authority.rotation() != null);
    ArrayNode pools = node.putArray("DefaultAddrPool");
    spec.addressPools().forEach(pool -> pools.add(pool.toString()));
    return node.put("SubnetSize", spec.subnetPrefix())
        .put("DataPathPort", spec.effectiveDataPathPort());
  }

  private static ObjectNode spec(ClusterSpec spec) {
    ObjectNode node = Json.object().put("Name", spec.name());
    node.set("Labels", Json.map(spec.labels()));
    node.putObject("Orchestration").put("TaskHistoryRetentionLimit", spec.taskHistoryLimit());
    ObjectNode raft = node.putObject("Raft");
    RAFT.forEach((name, usual) -> raft.put(name, spec.raftSettings().getOrDefault(name, usual)));
    node.putObject("Dispatcher").put("HeartbeatPeriod", spec.heartbeatPeriod().toNanos());
    ObjectNode authority = node.putObject("CAConfig");
    authority.put("NodeCertExpiry", spec.certificateExpiry().toNanos());
    Json.putNumber(authority, FORCED, spec.raftSettings().getOrDefault(FORCED, 0L));
    node.putObject("TaskDefaults");
    node.putObject("EncryptionConfig").put("AutoLockManagers", spec.autoLock());
    return node;
  }
}
