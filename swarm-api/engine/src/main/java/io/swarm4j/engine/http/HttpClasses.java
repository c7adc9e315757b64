package io.swarm4j.engine.http;

import io.swarm4j.model.Internal;

/**
 * Does nothing.
 *
 * @deprecated a node preloads nothing; use a class archive of the JDK for a faster start
 */
@Deprecated(since = "0.3.0")
@Internal
public final class HttpClasses {
  private HttpClasses() {}

  /** Does nothing. */
  public static void load() {}
}
