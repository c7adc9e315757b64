package io.swarm4j.model;

import io.swarm4j.model.internal.RecordText;
import java.util.List;

/**
 * The privileges that a task requests beyond those of an ordinary container. The admission policy
 * must allow them.
 *
 * @param privileged whether the task runs in privileged mode, with full access to the host
 * @param capabilitiesAdd the Linux capabilities to add, such as {@code NET_ADMIN}
 * @param capabilitiesDrop the Linux capabilities to drop
 * @param devices the host devices to pass through, each in the form {@code /dev/x[:/dev/y[:rwm]]}
 * @param securityOptions security options in the notation of container engines. Examples are {@code
 *     no-new-privileges=true}, {@code seccomp=unconfined}, {@code apparmor=unconfined} and {@code
 *     label=disable}
 */
public record Privileges(
    boolean privileged,
    List<String> capabilitiesAdd,
    List<String> capabilitiesDrop,
    List<String> devices,
    List<String> securityOptions) {

  /** The default, which requests no additional privileges. */
  public static final Privileges NONE = new Privileges(false, List.of(), List.of(), List.of());

  /**
   * Creates a set of privileges without security options.
   *
   * @param privileged whether the task runs in privileged mode, with full access to the host
   * @param capabilitiesAdd the Linux capabilities to add, such as {@code NET_ADMIN}
   * @param capabilitiesDrop the Linux capabilities to drop
   * @param devices the host devices to pass through, each in the form {@code /dev/x[:/dev/y[:rwm]]}
   */
  public Privileges(
      boolean privileged,
      List<String> capabilitiesAdd,
      List<String> capabilitiesDrop,
      List<String> devices) {
    this(privileged, capabilitiesAdd, capabilitiesDrop, devices, List.of());
  }

  /**
   * Creates a set of privileges. Null lists are treated as empty.
   *
   * @param privileged whether the task runs in privileged mode, with full access to the host
   * @param capabilitiesAdd the Linux capabilities to add, such as {@code NET_ADMIN}
   * @param capabilitiesDrop the Linux capabilities to drop
   * @param devices the host devices to pass through, each in the form {@code /dev/x[:/dev/y[:rwm]]}
   * @param securityOptions security options in the notation of container engines
   * @since 0.2.0
   */
  public Privileges {
    capabilitiesAdd = Copies.list(capabilitiesAdd);
    capabilitiesDrop = Copies.list(capabilitiesDrop);
    devices = Copies.list(devices);
    securityOptions = Copies.list(securityOptions);
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
