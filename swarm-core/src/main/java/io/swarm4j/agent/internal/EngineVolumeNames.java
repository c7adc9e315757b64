package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ScopeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets the names of an engine's volumes. Volumes are identified by name instead of by label,
 * because a volume that an operator has restored from a copy has no labels.
 */
public final class EngineVolumeNames {
  /** Matches the name of a tenant's volume, {@code <scope>_<scope id>_<name>}. */
  private static final Pattern SCOPED = Pattern.compile("[a-z0-9-]+_([a-z0-9]{25})_(.+)");

  private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");

  private static final Pattern KEPT = Pattern.compile(".+\\.kept-[0-9a-f]{12}");

  private static final Pattern STAGED = Pattern.compile(".+\\.staged-[0-9a-f]{12}");

  private EngineVolumeNames() {}

  /** Returns the scope and the name by which services mount a volume, unless it is anonymous. */
  public static Optional<Held> parse(String atEngine) {
    String name = withoutPart(atEngine);
    Matcher scoped = SCOPED.matcher(name);
    try {
      if (scoped.matches()) {
        return Optional.of(new Held(ScopeId.parse(scoped.group(1)), scoped.group(2)));
      }
    } catch (InvalidSpecException onlyLooksLikeAnId) {
      // The volume belongs to the default scope.
    }
    return ANONYMOUS.matcher(name).matches() ? Optional.empty() : Optional.of(new Held(null, name));
  }

  /**
   * Returns the name of the volume to which a part belongs, and any other name unchanged. A part
   * holds an image's {@code VOLUME} below a named volume.
   */
  public static String withoutPart(String atEngine) {
    return atEngine.replaceFirst("\\.part-[0-9a-f]{12}$", "");
  }

  /** Returns the name of a volume in which a transfer prepares the files of another one. */
  public static String staged(String name, String transfer) {
    return name + ".staged-" + transfer;
  }

  /** Checks whether a volume is the staging volume of a restore, which no task mounts. */
  public static boolean isStaged(String name) {
    return STAGED.matcher(name).matches();
  }

  /** Checks whether the name of a record is the path of a bind folder. */
  public static boolean isFolder(String name) {
    return name.startsWith("/");
  }

  /**
   * Checks whether a volume holds an image's {@code VOLUME} for one slot. No spec names such a
   * volume.
   */
  public static boolean isKept(String name) {
    return KEPT.matcher(name).matches();
  }
}
