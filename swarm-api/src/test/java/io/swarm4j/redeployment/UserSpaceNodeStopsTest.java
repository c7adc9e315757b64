package io.swarm4j.redeployment;

import io.swarm4j.testing.DockerHosts;
import org.junit.jupiter.api.extension.RegisterExtension;

class UserSpaceNodeStopsTest extends StopsAtEachStep {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  UserSpaceNodeStopsTest() {
    super(HOSTS, SteppedNode.Plane.USER_SPACE);
  }
}
