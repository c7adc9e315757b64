package io.swarm4j.docker.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.DeviceRequest;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.GenericResource.Discrete;
import io.swarm4j.model.GenericResource.Named;
import java.util.List;
import org.junit.jupiter.api.Test;

class AssignedDevicesTest {
  private final HostConfig config = HostConfig.newHostConfig();

  private void assign(GenericResource... assigned) {
    AssignedDevices.addTo(config, List.of(assigned));
  }

  @Test
  void assignedDeviceFilesAreAddedToTheSpecsDevices() {
    config.withDevices(new Device("r", "/dev/null", "/dev/null"));

    assign(new Named("serial", "/dev/ttyS0"), new Named("serial", "/dev/ttyS1"));

    assertThat(config.getDevices())
        .extracting(Device::getPathInContainer)
        .containsExactly("/dev/null", "/dev/ttyS0", "/dev/ttyS1");
  }

  @Test
  void namesOfTheContainerDeviceInterfaceAreAskedForLikeByTheDockerCli() {
    assign(new Named("gpu", "nvidia.com/gpu=0"), new Named("gpu", "nvidia.com/gpu=2"));

    assertThat(config.getDeviceRequests())
        .containsExactly(
            new DeviceRequest()
                .withDriver("cdi")
                .withDeviceIds(List.of("nvidia.com/gpu=0", "nvidia.com/gpu=2")));
  }

  @Test
  void gpusAreAskedForLikeByItsOptionGpus() {
    assign(new Named("gpu", "GPU-8dcd427f-483b-b48f-d7e5-75fb19a52b76"));

    assertThat(config.getDeviceRequests())
        .containsExactly(
            new DeviceRequest()
                .withDeviceIds(List.of("GPU-8dcd427f-483b-b48f-d7e5-75fb19a52b76"))
                .withCapabilities(List.of(List.of("gpu"))));
  }

  @Test
  void genericResourcesThatAreNotDevicesAddNoDeviceToTheContainer() {
    assign(new Named("gpu", "A"), new Discrete("licence", 2));

    assertThat(config.getDevices()).isNull();
    assertThat(config.getDeviceRequests()).isNull();
  }
}
