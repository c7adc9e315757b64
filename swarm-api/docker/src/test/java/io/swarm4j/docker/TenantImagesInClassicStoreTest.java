package io.swarm4j.docker;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the images of tenants with Docker's classic image store. */
class TenantImagesInClassicStoreTest extends TenantImagesContract {
  @RegisterExtension
  static final DockerHosts HOSTS = DockerHosts.own(1, "--storage-driver=overlay2");

  @Override
  DockerHosts.Host host() {
    return HOSTS.host(0);
  }
}
