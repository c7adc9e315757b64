package io.swarm4j.model;

import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The part of a swarm that belongs to one tenant. Services, tasks, networks, secrets, configs and
 * volumes each belong to one scope, and names and references are resolved within it.
 *
 * @param id its identity
 * @param meta version and times
 * @param name 1 to 32 lower-case letters, digits or {@code -}
 * @param quota what it may have at most
 * @param generation revision on which it was created; its history begins there
 * @param removed when it was removed; it keeps its name until everything that it had is gone
 */
@SinceLevel(3)
public record Scope(
    ScopeId id,
    Meta meta,
    String name,
    ScopeQuota quota,
    long generation,
    @Nullable Instant removed)
    implements StoreObject {

  /** The name of the default scope, which always exists and is not stored. */
  public static final String DEFAULT = "";

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");

  public Scope {
    meta = Copies.or(meta, Meta.NEW);
    quota = Copies.or(quota, ScopeQuota.NONE);
    Check.of("Scope")
        .that(
            name != null && NAME.matcher(name).matches(),
            "name",
            name,
            "1 to 32 lower-case letters, digits or '-', starting and ending with a letter or digit")
        .orThrow();
  }

  /** Whether it was removed and only waits for its last objects to go. */
  public boolean isRemoved() {
    return removed != null;
  }

  @Override
  public Scope withMeta(Meta newMeta) {
    return new Scope(id, newMeta, name, quota, generation, removed);
  }

  /** The same with another quota. */
  public Scope withQuota(ScopeQuota newQuota) {
    return new Scope(id, meta, name, newQuota, generation, removed);
  }

  /** The same, removed at a time. */
  public Scope withRemoved(Instant at) {
    return new Scope(id, meta, name, quota, generation, at);
  }
}
