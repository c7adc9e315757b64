package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The swarm itself as stored; there is exactly one.
 *
 * @param id its identity
 * @param meta version and times
 * @param spec settings that hold for the whole swarm
 * @param authority who vouches for its nodes; null for a swarm that lives in one JVM
 * @param unlockKey what managers that are started again ask for; null while they ask for nothing
 * @param longerBeatsUntil until when a node that is unreachable may still go by a longer heartbeat
 *     period than that of the spec; null if that was never cut
 * @param overlayKeys what encrypts overlays, the newest last; empty while none asks for it
 * @param featureLevel what all its nodes understand: see {@link FeatureLevel}
 * @param rebalancing how its last rebalancing went; null if there was none
 * @param clientAuthority who vouches for clients of the Engine API; null until one gets a
 *     certificate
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
    @SinceLevel(3) @Nullable ClientAuthority clientAuthority)
    implements StoreObject {

  public Cluster {
    overlayKeys = Copies.list(overlayKeys);
    featureLevel = Math.max(featureLevel, FeatureLevel.FIRST);
    if (featureLevel > FeatureLevel.LATEST) {
      throw new UnknownLevelException(featureLevel);
    }
  }

  /** A swarm without an authority. */
  public Cluster(ClusterId id, Meta meta, ClusterSpec spec) {
    this(id, meta, spec, null, null);
  }

  /** A swarm whose heartbeat period was never cut. */
  public Cluster(
      ClusterId id,
      Meta meta,
      ClusterSpec spec,
      @Nullable Authority authority,
      @Nullable Payload unlockKey) {
    this(id, meta, spec, authority, unlockKey, null, List.of());
  }

  /** A new swarm, whose nodes all have this version. */
  public Cluster(
      ClusterId id,
      Meta meta,
      ClusterSpec spec,
      @Nullable Authority authority,
      @Nullable Payload unlockKey,
      @Nullable Instant longerBeatsUntil,
      List<OverlayKey> overlayKeys) {
    this(id, meta, spec, authority, unlockKey, longerBeatsUntil, overlayKeys, FeatureLevel.LATEST);
  }

  /** A swarm that was never rebalanced. */
  public Cluster(
      ClusterId id,
      Meta meta,
      ClusterSpec spec,
      @Nullable Authority authority,
      @Nullable Payload unlockKey,
      @Nullable Instant longerBeatsUntil,
      List<OverlayKey> overlayKeys,
      int featureLevel) {
    this(id, meta, spec, authority, unlockKey, longerBeatsUntil, overlayKeys, featureLevel, null);
  }

  /** A swarm that has issued no certificate to a client. */
  public Cluster(
      ClusterId id,
      Meta meta,
      ClusterSpec spec,
      @Nullable Authority authority,
      @Nullable Payload unlockKey,
      @Nullable Instant longerBeatsUntil,
      List<OverlayKey> overlayKeys,
      int featureLevel,
      @Nullable Rebalancing rebalancing) {
    this(
        id,
        meta,
        spec,
        authority,
        unlockKey,
        longerBeatsUntil,
        overlayKeys,
        featureLevel,
        rebalancing,
        null);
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

  /** The same with other settings. */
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

  /** The same with another authority, or another state of it. */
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

  /** The same with another unlock key, or none. */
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

  /** The same whose nodes may go by a longer heartbeat period for a while. */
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

  /** The same with other keys for overlays. */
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

  /** The same at another feature level. */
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

  /** The same with another state of its rebalancing. */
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

  /** The same with another authority for clients, or another state of it. */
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
