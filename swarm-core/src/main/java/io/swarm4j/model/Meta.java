package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The immutable metadata of a stored object, which the store maintains.
 *
 * @param version the store revision at which the object was last written. All objects share one
 *     revision counter
 * @param createdAt the time at which the object was first written
 * @param updatedAt the time at which the object was last written
 * @param scope the name of the object's {@link Scope}, or an empty string for the default scope.
 *     The scope never changes, and a task has the scope of its service
 * @param owner the id of the record that owns the object, or null if there is none. The object is
 *     removed together with its owner
 */
public record Meta(
    long version, Instant createdAt, Instant updatedAt, String scope, @Nullable RecordId owner) {

  /** The metadata of an object that has not been stored yet. */
  public static final Meta NEW = new Meta(0, Instant.EPOCH, Instant.EPOCH);

  /**
   * Creates the metadata of an object. A null scope is treated as the default scope.
   *
   * @param version the store revision at which the object was last written
   * @param createdAt the time at which the object was first written
   * @param updatedAt the time at which the object was last written
   * @param scope the name of the object's {@link Scope}, or an empty string for the default scope
   * @param owner the id of the record that owns the object, or null if there is none
   * @since 0.3.0
   */
  public Meta {
    scope = scope == null || scope.isEmpty() ? Scope.DEFAULT : scope;
  }

  /**
   * Creates the metadata of an object that belongs to the default scope and has no owner.
   *
   * @param version the store revision at which the object was last written
   * @param createdAt the time at which the object was first written
   * @param updatedAt the time at which the object was last written
   */
  public Meta(long version, Instant createdAt, Instant updatedAt) {
    this(version, createdAt, updatedAt, Scope.DEFAULT, null);
  }

  /**
   * {@return a copy of this metadata with the given owner}
   *
   * @param record the id of the {@link StoredRecord} that owns the object, or null to keep the
   *     current owner
   * @since 0.3.0
   */
  public Meta ownedBy(@Nullable RecordId record) {
    return record == null ? this : new Meta(version, createdAt, updatedAt, scope, record);
  }

  /**
   * {@return a copy of this metadata that belongs to the given scope}
   *
   * @param newScope the name of the scope, or an empty string for the default scope
   * @since 0.3.0
   */
  public Meta in(String newScope) {
    return scope.equals(newScope) ? this : new Meta(version, createdAt, updatedAt, newScope, owner);
  }
}
