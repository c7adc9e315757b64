package io.swarm4j.server;

import io.swarm4j.internal.ArtifactVersions;
import picocli.CommandLine.IVersionProvider;

/** Provides the text that {@code --version} prints. */
final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"swarm4j " + ArtifactVersions.of("swarm-node")};
  }
}
