package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Version, times, scope and owner of a stored object; set by the store.
 *
 * @param version revision of the store at which the object was last written; one counter for all
 *     objects
 * @param createdAt when the object was first written
 * @param updatedAt when it was last written
 * @param scope name of the {@link Scope} that it belongs to; empty for the default scope. It never
 *     changes, and a task has that of its service
 * @param owner the record with which it is removed; null if there is none
 */
public record Meta(
    long version,
    Instant createdAt,
    Instant updatedAt,
    @SinceLevel(3) String scope,
    @SinceLevel(3) @Nullable RecordId owner) {

  /** Of an object that was not stored yet. */
  public static final Meta NEW = new Meta(0, Instant.EPOCH, Instant.EPOCH);

  public Meta {
    scope = scope == null || scope.isEmpty() ? Scope.DEFAULT : scope;
  }

  /** Of an object of the default scope. */
  public Meta(long version, Instant createdAt, Instant updatedAt) {
    this(version, createdAt, updatedAt, Scope.DEFAULT);
  }

  /** Of an object without an owner. */
  public Meta(long version, Instant createdAt, Instant updatedAt, String scope) {
    this(version, createdAt, updatedAt, scope, null);
  }

  /** The same with an owner; with null, the same. */
  public Meta ownedBy(@Nullable RecordId record) {
    return record == null ? this : new Meta(version, createdAt, updatedAt, scope, record);
  }

  /** The same in a scope. */
  public Meta in(String newScope) {
    return scope.equals(newScope) ? this : new Meta(version, createdAt, updatedAt, newScope, owner);
  }
}
