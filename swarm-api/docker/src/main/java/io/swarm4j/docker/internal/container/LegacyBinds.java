package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.PropagationMode;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Mount;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Converts mounts to entries of the Engine API's older list {@code Binds}. Only there does Podman
 * honour {@code nocopy}, and does every engine create the missing source of a bind mount or give it
 * a label of SELinux.
 */
final class LegacyBinds {
  private LegacyBinds() {}

  /** Checks whether a mount needs the older form, and has no setting which that form would lose. */
  static boolean isNeededFor(Mount mount, EngineConnection engine) {
    if (mount.type() == Mount.MountType.VOLUME) {
      return engine.isPodman() && mount.noCopy() && mount.subpath() == null;
    }
    return mount.type() == Mount.MountType.BIND
        && !mount.options().isEmpty()
        && List.of(ContainerMounts.CREATE_SOURCE, "z", "Z").containsAll(mount.options())
        && String.valueOf(mount.source()).startsWith("/")
        && !(mount.source() + mount.target()).contains(":");
  }

  static Bind of(Mount mount) {
    boolean isVolume = mount.type() == Mount.MountType.VOLUME;
    return new Bind(
        mount.source(),
        new Volume(mount.target()),
        AccessMode.fromBoolean(!mount.readOnly()),
        mount.options().contains("z")
            ? SELContext.shared
            : mount.options().contains("Z") ? SELContext.single : SELContext.DEFAULT,
        isVolume ? true : null,
        PropagationMode.fromString(
            isVolume
                ? ""
                : Objects.requireNonNullElse(mount.propagation(), "").toLowerCase(Locale.ROOT)));
  }
}
