package io.swarm4j.server.internal;

import io.swarm4j.os.internal.ArtifactVersions;
import picocli.CommandLine.IVersionProvider;

/** Provides the text that {@code --version} prints. */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"swarm4j " + ArtifactVersions.of("swarm-node")};
  }
}
