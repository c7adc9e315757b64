package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The part of a swarm that belongs to one tenant. Services, tasks, networks, secrets, configs and
 * volumes each belong to one scope, and names and references are resolved within it.
 *
 * @param id its identity
 * @param meta version and times
 * @param name 1 to 32 lower-case letters, digits or {@code -}, not in the form of an id
 * @param quota what it may have at most
 * @param generation revision on which it was created; its history begins there
 * @param removed when it was removed; it keeps its name until everything that it had is gone
 * @param certificates those with which clients of the Engine API act in it
 * @param policy what its services may ask for; null if it has none of its own
 * @param featureLevel that of the swarm when it was created, which decides its defaults; 0 below 4
 * @param deletesData whether its removal deletes the data of its volumes
 */
@SinceLevel(3)
public record Scope(
    ScopeId id,
    Meta meta,
    String name,
    ScopeQuota quota,
    long generation,
    @Nullable Instant removed,
    List<ClientCertificate> certificates,
    @SinceLevel(4) @Nullable ScopePolicy policy,
    @SinceLevel(4) int featureLevel,
    @SinceLevel(4) boolean deletesData)
    implements StoreObject {

  /** The name of the default scope, which always exists and is not stored. */
  public static final String DEFAULT = "";

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");

  /** Callers name their scope by either, so a name must never pass for the id of another. */
  private static final Pattern LIKE_AN_ID = Pattern.compile("[a-z0-9]{25}");

  public Scope {
    meta = Copies.or(meta, Meta.NEW);
    quota = Copies.or(quota, ScopeQuota.NONE);
    certificates = Copies.list(certificates);
    Check.of("Scope")
        .that(
            name != null && NAME.matcher(name).matches(),
            "name",
            name,
            "1 to 32 lower-case letters, digits or '-', starting and ending with a letter or digit")
        .that(
            name == null || !LIKE_AN_ID.matcher(name).matches(),
            "name",
            name,
            "another length, or a '-': 25 letters and digits could be taken for the id of a scope")
        .orThrow();
  }

  /** A scope as version 0.3.0 stored it. */
  public Scope(
      ScopeId id,
      Meta meta,
      String name,
      ScopeQuota quota,
      long generation,
      @Nullable Instant removed,
      List<ClientCertificate> certificates) {
    this(id, meta, name, quota, generation, removed, certificates, null, 0, false);
  }

  /** A scope without certificates. */
  public Scope(
      ScopeId id,
      Meta meta,
      String name,
      ScopeQuota quota,
      long generation,
      @Nullable Instant removed) {
    this(id, meta, name, quota, generation, removed, List.of());
  }

  /** Whether it was removed and only waits for its last objects to go. */
  public boolean isRemoved() {
    return removed != null;
  }

  @Override
  public Scope withMeta(Meta newMeta) {
    return new Scope(
        id,
        newMeta,
        name,
        quota,
        generation,
        removed,
        certificates,
        policy,
        featureLevel,
        deletesData);
  }

  /** The same with another quota. */
  public Scope withQuota(ScopeQuota newQuota) {
    return new Scope(
        id,
        meta,
        name,
        newQuota,
        generation,
        removed,
        certificates,
        policy,
        featureLevel,
        deletesData);
  }

  /** The same, removed at a time. */
  public Scope withRemoved(Instant at) {
    return new Scope(
        id, meta, name, quota, generation, at, certificates, policy, featureLevel, deletesData);
  }

  /** The same with other certificates. */
  public Scope withCertificates(List<ClientCertificate> newCertificates) {
    return new Scope(
        id,
        meta,
        name,
        quota,
        generation,
        removed,
        newCertificates,
        policy,
        featureLevel,
        deletesData);
  }

  /** The same with another policy. */
  public Scope withPolicy(ScopePolicy newPolicy) {
    return new Scope(
        id,
        meta,
        name,
        quota,
        generation,
        removed,
        certificates,
        newPolicy,
        featureLevel,
        deletesData);
  }

  /** The same, whose removal deletes the data of its volumes. */
  public Scope deletingData() {
    return new Scope(
        id, meta, name, quota, generation, removed, certificates, policy, featureLevel, true);
  }
}
