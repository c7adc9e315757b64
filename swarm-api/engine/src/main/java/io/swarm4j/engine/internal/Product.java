package io.swarm4j.engine.internal;

import io.swarm4j.os.internal.ArtifactVersions;

/** The product name and version that the Engine API reports. */
public final class Product {
  public static final String NAME = "Swarm4J";

  /**
   * The library version without its qualifier, because clients compare versions numerically. A
   * fixed fallback is used when the classes are loaded from a directory rather than a JAR.
   */
  public static final String VERSION =
      ArtifactVersions.find("swarm-engine").map(full -> full.split("-", 2)[0]).orElse("0.13.0");

  private Product() {}
}
