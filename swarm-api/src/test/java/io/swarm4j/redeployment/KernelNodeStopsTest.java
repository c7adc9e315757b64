package io.swarm4j.redeployment;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.extension.RegisterExtension;

class KernelNodeStopsTest extends StopsAtEachStep {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  KernelNodeStopsTest() {
    super(HOSTS, SteppedNode.Plane.KERNEL);
  }
}
