package io.swarm4j.docker;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks the builds of tenants with Docker's classic builder and image store. */
@Isolated
class ScopeBuildsInClassicStoreTest extends ScopeBuildsContract {
  @RegisterExtension
  static final DockerHosts HOSTS = DockerHosts.own(1, "--storage-driver=overlay2");

  @BeforeAll
  static void disableBuildx() {
    System.setProperty("DOCKER_BUILDKIT", "0");
  }

  @AfterAll
  static void enableBuildx() {
    System.clearProperty("DOCKER_BUILDKIT");
  }

  @Override
  DockerHosts.Host host() {
    return HOSTS.host(0);
  }
}
