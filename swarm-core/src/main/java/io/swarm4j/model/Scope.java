package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The part of a swarm that belongs to one tenant. Every service, task, network, secret, config and
 * volume belongs to one scope, and names are resolved within that scope. See {@code
 * docs/tenants.md} in the manual.
 *
 * @param id the id of the scope
 * @param meta the version and timestamps of this object
 * @param name the name of the scope. It has 1 to 32 lower-case letters, digits or hyphens, and must
 *     not look like an id
 * @param quota the resource limits of the scope; null means no limits
 * @param generation the store revision at which the scope was created, which is where its history
 *     begins
 * @param removed the time at which the scope was removed, or null if it was not. A removed scope
 *     keeps its name until all its objects are deleted
 * @param certificates the certificates that give clients of the Engine API access to this scope
 * @param policy the rules for the scope's services, or null if the scope has no policy of its own
 * @param featureLevel the swarm's feature level when the scope was created, or 0 if that level was
 *     below 4. It determines the scope's defaults
 * @param deletesData whether removing the scope also deletes the data of its volumes
 * @since 0.3.0
 */
public record Scope(
    ScopeId id,
    Meta meta,
    String name,
    ScopeQuota quota,
    long generation,
    @Nullable Instant removed,
    List<ClientCertificate> certificates,
    @Nullable ScopePolicy policy,
    int featureLevel,
    boolean deletesData)
    implements StoreObject {

  /** The name of the default scope, which always exists and is not stored. */
  public static final String DEFAULT = "";

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");

  /**
   * Matches names that look like an id. Callers may identify a scope by its name or its id, so a
   * name must never be mistaken for the id of another scope.
   */
  private static final Pattern LIKE_AN_ID = Pattern.compile("[a-z0-9]{25}");

  /**
   * Creates a scope and validates its name.
   *
   * @param id the id of the scope
   * @param meta the version and timestamps of this object
   * @param name the name of the scope
   * @param quota the resource limits of the scope; null means no limits
   * @param generation the store revision at which the scope was created, which is where its history
   *     begins
   * @param removed the time at which the scope was removed, or null if it was not
   * @param certificates the certificates that give clients of the Engine API access to this scope
   * @param policy the rules for the scope's services, or null if the scope has no policy of its own
   * @param featureLevel the swarm's feature level when the scope was created, or 0 if that level
   *     was below 4
   * @param deletesData whether removing the scope also deletes the data of its volumes
   * @throws InvalidSpecException if the name is malformed or could be mistaken for an id
   * @since 0.4.0
   */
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
            "a name of another length or with a '-', because 25 letters and digits could be"
                + " mistaken for the id of a scope")
        .orThrow();
  }

  /**
   * Creates a scope without client certificates or a policy.
   *
   * @param id the id of the scope
   * @param meta the version and timestamps of this object
   * @param name the name of the scope
   * @param quota the resource limits of the scope; null means no limits
   * @param generation the store revision at which the scope was created, which is where its history
   *     begins
   * @param removed the time at which the scope was removed, or null if it was not
   * @throws InvalidSpecException if the name is malformed or could be mistaken for an id
   */
  public Scope(
      ScopeId id,
      Meta meta,
      String name,
      ScopeQuota quota,
      long generation,
      @Nullable Instant removed) {
    this(id, meta, name, quota, generation, removed, List.of(), null, 0, false);
  }

  /**
   * {@return whether this scope has been removed, and exists only until its remaining objects are
   * deleted}
   */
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

  /**
   * {@return a copy of this scope with the given quota}
   *
   * @param newQuota the new resource limits
   */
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

  /**
   * {@return a copy of this scope that is marked as removed}
   *
   * @param at the time of the removal
   */
  public Scope withRemoved(Instant at) {
    return new Scope(
        id, meta, name, quota, generation, at, certificates, policy, featureLevel, deletesData);
  }

  /**
   * {@return a copy of this scope with the given client certificates}
   *
   * @param newCertificates the certificates that replace the current ones
   */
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

  /**
   * {@return a copy of this scope with the given policy}
   *
   * @param newPolicy the new rules for the scope's services
   * @since 0.4.0
   */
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

  /**
   * {@return a copy of this scope whose removal also deletes the data of its volumes}
   *
   * @since 0.4.0
   */
  public Scope deletingData() {
    return new Scope(
        id, meta, name, quota, generation, removed, certificates, policy, featureLevel, true);
  }
}
