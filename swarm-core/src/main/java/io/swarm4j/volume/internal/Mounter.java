package io.swarm4j.volume.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A service whose current spec mounts a certain name.
 *
 * @param slot the slot that mounts the name. If all slots do, this is the first one
 */
record Mounter(Service service, SlotKey slot) {
  private static final Pattern NUMBER = Pattern.compile("(?=(0|[1-9]\\d{0,8})(?!\\d))");

  /** Returns the services that mount a name, also as the result of a placeholder for the slot. */
  static List<Mounter> of(State state, String scope, String name) {
    List<Mounter> found = new ArrayList<>();
    for (Service service : VolumeIndex.mounting(state, scope, name)) {
      found.add(new Mounter(service, new SlotKey.Numbered(service.spec().mode().isJob() ? 0 : 1)));
    }
    for (Matcher number = NUMBER.matcher(name); number.find(); ) {
      String template =
          name.substring(0, number.start(1)) + MountSources.SLOT + name.substring(number.end(1));
      SlotKey slot = new SlotKey.Numbered(Integer.parseInt(number.group(1)));
      VolumeIndex.mounting(state, scope, template)
          .forEach(service -> found.add(new Mounter(service, slot)));
    }
    return found;
  }

  List<VolumeName> names() {
    return VolumeName.of(service, service.spec(), slot);
  }
}
