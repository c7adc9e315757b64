package io.swarm4j.docker;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the builds of tenants with buildx and the default image store of the test bed. */
class ScopeBuildsTest extends ScopeBuildsContract {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  @Override
  DockerHosts.Host host() {
    return HOSTS.host(0);
  }
}
