package io.swarm4j.model;

import io.swarm4j.model.internal.UnknownLevelException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored object that holds the settings and keys of the whole swarm. Each swarm has exactly
 * one.
 *
 * @param id the id of the swarm
 * @param meta the version and timestamps of this object
 * @param spec the settings of the swarm
 * @param authority the certificate authority for nodes, or null for a swarm that runs in a single
 *     JVM
 * @param unlockKey the key that a restarted manager needs to unlock its data, or null if managers
 *     are not locked
 * @param longerBeatsUntil the time until which an unreachable node may still use an earlier, longer
 *     heartbeat period, or null if the period was never shortened
 * @param overlayKeys the keys that encrypt overlay networks, oldest first. The list is empty until
 *     a network requests encryption
 * @param featureLevel the {@link FeatureLevel} that all nodes of the swarm support
 * @param rebalancing the status of the most recent rebalancing, or null if there was none
 * @param clientAuthority the certificate authority for clients of the Engine API, or null until the
 *     first client certificate is issued
 */
public record Cluster(
    ClusterId id,
    Meta meta,
    ClusterSpec spec,
    @Nullable Authority authority,
    @Nullable Payload unlockKey,
    @Nullable Instant longerBeatsUntil,
    List<OverlayKey> overlayKeys,
    int featureLevel,
    @Nullable Rebalancing rebalancing,
    @Nullable ClientAuthority clientAuthority)
    implements StoreObject {

  /**
   * Creates a cluster object. A feature level below {@link FeatureLevel#FIRST} is raised to that
   * level.
   *
   * @param id the id of the swarm
   * @param meta the version and timestamps of this object
   * @param spec the settings of the swarm
   * @param authority the certificate authority for nodes, or null for a swarm that runs in a single
   *     JVM
   * @param unlockKey the key that a restarted manager needs to unlock its data, or null if managers
   *     are not locked
   * @param longerBeatsUntil the time until which an unreachable node may still use an earlier,
   *     longer heartbeat period, or null if the period was never shortened
   * @param overlayKeys the keys that encrypt overlay networks, oldest first
   * @param featureLevel the {@link FeatureLevel} that all nodes of the swarm support
   * @param rebalancing the status of the most recent rebalancing, or null if there was none
   * @param clientAuthority the certificate authority for clients of the Engine API, or null until
   *     the first client certificate is issued
   * @throws UnknownLevelException if the feature level is higher than this version supports
   * @since 0.3.0
   */
  public Cluster {
    overlayKeys = Copies.list(overlayKeys);
    featureLevel = Math.max(featureLevel, FeatureLevel.FIRST);
    if (featureLevel > FeatureLevel.LATEST) {
      throw new UnknownLevelException(featureLevel);
    }
  }

  /**
   * Creates a cluster object at the latest feature level, without a certificate authority or an
   * unlock key.
   *
   * @param id the id of the swarm
   * @param meta the version and timestamps of this object
   * @param spec the settings of the swarm
   */
  public Cluster(ClusterId id, Meta meta, ClusterSpec spec) {
    this(id, meta, spec, null, null, null, List.of(), FeatureLevel.LATEST, null, null);
  }

  @Override
  public Cluster withMeta(Meta newMeta) {
    return new Cluster(
        id,
        newMeta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given settings}
   *
   * @param newSpec the new settings
   */
  public Cluster withSpec(ClusterSpec newSpec) {
    return new Cluster(
        id,
        meta,
        newSpec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given certificate authority for nodes}
   *
   * @param newAuthority the new state of the authority, or null for none
   */
  public Cluster withAuthority(@Nullable Authority newAuthority) {
    return new Cluster(
        id,
        meta,
        spec,
        newAuthority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given unlock key}
   *
   * @param newKey the key that restarted managers need, or null for none
   */
  public Cluster withUnlockKey(@Nullable Payload newKey) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        newKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given end of the transition to a shorter heartbeat
   * period} After the period has been shortened, an unreachable node may still use the longer
   * period until that time.
   *
   * @param end the time from which all nodes can be assumed to use the current period
   */
  public Cluster withLongerBeatsUntil(Instant end) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        end,
        overlayKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given encryption keys for overlay networks}
   *
   * @param newKeys the keys, oldest first
   */
  public Cluster withOverlayKeys(List<OverlayKey> newKeys) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        newKeys,
        featureLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster at the given feature level}
   *
   * @param newLevel the new feature level
   * @throws UnknownLevelException if the level is higher than this version supports
   * @since 0.2.0
   */
  public Cluster withFeatureLevel(int newLevel) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        newLevel,
        rebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given rebalancing status}
   *
   * @param newRebalancing the status of the most recent rebalancing
   * @since 0.2.0
   */
  public Cluster withRebalancing(Rebalancing newRebalancing) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        newRebalancing,
        clientAuthority);
  }

  /**
   * {@return a copy of this cluster with the given certificate authority for clients}
   *
   * @param newAuthority the new state of the authority
   * @since 0.3.0
   */
  public Cluster withClientAuthority(ClientAuthority newAuthority) {
    return new Cluster(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        newAuthority);
  }
}
