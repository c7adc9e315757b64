package io.swarm4j.engine.internal;

import io.netty.util.Version;
import io.swarm4j.model.SwarmException;

/**
 * Explains a {@link LinkageError} that occurs because a dependency of the Engine API is missing or
 * incompatible.
 */
public final class UnfitLibrary {
  private UnfitLibrary() {}

  /** Returns an exception whose message names the missing or outdated library and the remedy. */
  public static SwarmException error(LinkageError missing) {
    String fault =
        String.valueOf(missing.getMessage()).contains("netty")
            ? "does not run "
                + netty()
                + " ("
                + missing
                + "); have io.netty:netty-codec-http and netty-handler in a recent version, best by"
                + " the import of io.netty:netty-bom"
            : "lacks a class of a library ("
                + missing
                + "); have all that io.swarm4j:swarm-engine depends on, in its versions or later";
    return new SwarmException("the Engine API " + fault, missing);
  }

  private static String netty() {
    try {
      Version netty = Version.identify().get("netty-common");
      return "with Netty "
          + (netty == null ? "of unknown version" : netty.artifactVersion())
          + ", which the application brings";
    } catch (LinkageError none) {
      return "without Netty";
    }
  }
}
