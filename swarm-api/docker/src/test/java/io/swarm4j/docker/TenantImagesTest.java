package io.swarm4j.docker;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the images of tenants with the default image store of the test bed. */
class TenantImagesTest extends TenantImagesContract {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  @Override
  DockerHosts.Host host() {
    return HOSTS.host(0);
  }
}
