package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkSpec;
import java.util.Optional;

/**
 * Reads and validates the network option {@code com.docker.network.driver.mtu}, which sets the MTU
 * of the path between nodes, as in Docker.
 */
final class MtuOption {
  private static final String NAME = "com.docker.network.driver.mtu";
  private static final int MAX_COUNT = 65_535;

  /**
   * The smallest packet size that every IPv4 host must accept. {@link #MIN_V6} is the minimum for
   * IPv6.
   */
  private static final int MIN_V4 = 576;

  private static final int MIN_V6 = 1280;

  private MtuOption() {}

  /**
   * Returns the value of the option, or 0 if it is absent or invalid. A network that an earlier
   * version created may have an invalid value.
   *
   * @param extra the bytes that IPv6 between the nodes needs, which are subtracted from the value
   */
  static int of(NetworkSpec spec, int extra) {
    String text = spec.options().getOrDefault(NAME, "");
    int value = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    return value >= least(spec) + extra && value <= MAX_COUNT ? value - extra : 0;
  }

  /** Returns the fault to report if the option has an invalid value. */
  static Optional<Fault> fault(NetworkSpec spec, int extra) {
    String text = spec.options().getOrDefault(NAME, "0");
    return text.equals("0") || of(spec, extra) != 0
        ? Optional.empty()
        : Optional.of(
            new Fault(
                Fault.Code.UNSUPPORTED,
                "options." + NAME,
                text,
                "the MTU between the nodes, from " + (least(spec) + extra) + " to " + MAX_COUNT));
  }

  private static int least(NetworkSpec spec) {
    return (spec.ipv6() ? MIN_V6 : MIN_V4)
        + OverlayDevices.OVERHEAD
        + (spec.encrypted() ? Encryption.OVERHEAD : 0);
  }
}
