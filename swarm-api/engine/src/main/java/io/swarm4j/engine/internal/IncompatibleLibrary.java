package io.swarm4j.engine.internal;

import io.netty.util.Version;
import io.swarm4j.model.SwarmException;

/**
 * Explains a {@link LinkageError} that occurs because a dependency of the Engine API is missing or
 * incompatible.
 */
public final class IncompatibleLibrary {
  private IncompatibleLibrary() {}

  /** Returns an exception whose message names the missing or outdated library and the remedy. */
  public static SwarmException error(LinkageError missing) {
    String fault =
        String.valueOf(missing.getMessage()).contains("netty")
            ? "does not run "
                + netty()
                + " ("
                + missing
                + "); use a recent version of io.netty:netty-codec-http and netty-handler,"
                + " preferably by importing io.netty:netty-bom"
            : "cannot load a class of one of its dependencies ("
                + missing
                + "); put all dependencies of io.swarm4j:swarm-engine on the class path, in the"
                + " versions that it declares or later";
    return new SwarmException("the Engine API " + fault, missing);
  }

  private static String netty() {
    try {
      Version netty = Version.identify().get("netty-common");
      return "with Netty "
          + (netty == null ? "of unknown version" : netty.artifactVersion())
          + ", which is on the application's class path";
    } catch (LinkageError none) {
      return "without Netty";
    }
  }
}
