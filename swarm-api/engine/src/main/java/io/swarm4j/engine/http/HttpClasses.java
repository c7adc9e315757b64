package io.swarm4j.engine.http;

import io.swarm4j.model.Internal;

/**
 * A former class preloader that has no effect and remains only for compatibility.
 *
 * @deprecated Nodes no longer preload classes. Use a class data sharing archive of the JDK for a
 *     faster start.
 */
@Deprecated(since = "0.3.0")
@Internal
public final class HttpClasses {
  private HttpClasses() {}

  /** Does nothing. This method used to preload classes, and remains only for compatibility. */
  public static void load() {}
}
