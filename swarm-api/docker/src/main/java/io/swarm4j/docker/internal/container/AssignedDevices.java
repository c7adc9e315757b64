package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.DeviceRequest;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.model.GenericResource;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Passes the devices that were assigned to a task as generic resources to its container. A resource
 * is recognized by its value, which may be a device file, a Container Device Interface (CDI) name
 * or an NVIDIA GPU id.
 */
final class AssignedDevices {
  private static final Pattern DEVICE_FILE = Pattern.compile("/dev/[^:]+");
  private static final Pattern CDI_NAME =
      Pattern.compile("[A-Za-z][\\w.-]*/[A-Za-z][\\w.-]*=[A-Za-z0-9][\\w.:-]*");
  private static final Pattern GPU = Pattern.compile("(GPU|MIG)-[0-9a-fA-F-]+.*");

  private AssignedDevices() {}

  /**
   * Adds the assigned devices to the container's host config, in the form that the docker CLI uses.
   * Device files that are already in the config are kept.
   */
  static void addTo(HostConfig config, List<GenericResource> assigned) {
    List<Device> files = new ArrayList<>();
    List<String> cdi = new ArrayList<>();
    List<String> gpus = new ArrayList<>();
    for (GenericResource resource : assigned) {
      String name = resource instanceof GenericResource.Named named ? named.value() : "";
      if (DEVICE_FILE.matcher(name).matches()) {
        files.add(new Device("rwm", name, name));
      } else if (CDI_NAME.matcher(name).matches()) {
        cdi.add(name);
      } else if (GPU.matcher(name).matches()) {
        gpus.add(name);
      }
    }
    if (!files.isEmpty()) {
      Device[] present = config.getDevices();
      files.addAll(0, present == null ? List.of() : List.of(present));
      config.withDevices(files.toArray(Device[]::new));
    }
    List<DeviceRequest> requests = new ArrayList<>();
    if (!cdi.isEmpty()) {
      requests.add(new DeviceRequest().withDriver("cdi").withDeviceIds(cdi));
    }
    if (!gpus.isEmpty()) {
      requests.add(
          new DeviceRequest().withDeviceIds(gpus).withCapabilities(List.of(List.of("gpu"))));
    }
    if (!requests.isEmpty()) {
      config.withDeviceRequests(requests);
    }
  }
}
