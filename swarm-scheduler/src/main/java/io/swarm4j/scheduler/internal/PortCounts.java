package io.swarm4j.scheduler.internal;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import java.util.List;

/** Counts how many tasks use each host-mode port on one node. */
final class PortCounts {
  private final IntCounts uses = new IntCounts();

  /**
   * Returns the host-mode ports among the given ports, each encoded as an integer that combines
   * protocol and port number.
   */
  static int[] of(List<PortSpec> ports) {
    return ports.stream()
        .filter(port -> port.publishMode() == PublishMode.HOST && port.published() != 0)
        .mapToInt(port -> port.protocol().ordinal() << 16 | port.published())
        .toArray();
  }

  boolean anyOf(int[] ports) {
    for (int port : ports) {
      if (uses.get(port) > 0) {
        return true;
      }
    }
    return false;
  }

  void open(int[] ports) {
    for (int port : ports) {
      uses.increment(port);
    }
  }

  void close(int[] ports) {
    for (int port : ports) {
      uses.decrement(port);
    }
  }
}
