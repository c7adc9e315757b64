package io.swarm4j.engine.internal;

import io.swarm4j.internal.ArtifactVersions;

/** The product name and version that the Engine API reports. */
public final class Product {
  public static final String NAME = "Swarm4J";

  /** Of the library, in numbers alone, which clients compare; 0.5.0 for folders of classes. */
  public static final String VERSION =
      ArtifactVersions.find("swarm-engine").map(full -> full.split("-", 2)[0]).orElse("0.5.0");

  private Product() {}
}
