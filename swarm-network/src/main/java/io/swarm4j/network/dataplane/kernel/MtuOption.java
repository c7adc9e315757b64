package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkSpec;
import java.util.Optional;

/** The option of a network that says, as in Docker, how long packets between nodes may be. */
final class MtuOption {
  private static final String NAME = "com.docker.network.driver.mtu";
  private static final int MAX_COUNT = 65_535;

  /** What every host must take of IPv4, and of IPv6. */
  private static final int MIN_V4 = 576;

  private static final int MIN_V6 = 1280;

  private MtuOption() {}

  /** Its value; 0 if it has none that is valid, which a network of an earlier version may have. */
  static int of(NetworkSpec spec) {
    String text = spec.options().getOrDefault(NAME, "");
    int value = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    return value >= least(spec) && value <= MAX_COUNT ? value : 0;
  }

  /** What is wrong with it. */
  static Optional<Fault> fault(NetworkSpec spec) {
    String text = spec.options().getOrDefault(NAME, "0");
    return text.equals("0") || of(spec) != 0
        ? Optional.empty()
        : Optional.of(
            new Fault(
                Fault.Code.UNSUPPORTED,
                "options." + NAME,
                text,
                "the MTU between the nodes, from " + least(spec) + " to " + MAX_COUNT));
  }

  private static int least(NetworkSpec spec) {
    return (spec.ipv6() ? MIN_V6 : MIN_V4)
        + OverlayDevices.OVERHEAD
        + (spec.encrypted() ? Encryption.OVERHEAD : 0);
  }
}
