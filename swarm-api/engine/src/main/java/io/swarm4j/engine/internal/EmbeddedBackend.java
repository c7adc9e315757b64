package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.NewSecrets;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adapts a node of an embedded swarm to the Engine API. */
public record EmbeddedBackend(Swarm swarm, String hostname) implements NodeSeat {

  @Override
  public Time time() {
    return swarm.time();
  }

  @Override
  public Standing standing() {
    return self() == null ? Standing.INACTIVE : Standing.ACTIVE;
  }

  @Override
  public @Nullable Node self() {
    for (Node node : swarm.view().nodes()) {
      if (node.hostname().equals(hostname)) {
        return node;
      }
    }
    return null;
  }

  @Override
  public Guests.Place attach(Guests.Guest guest) {
    Node present = self();
    View view = swarm.view();
    List<Network> networks = Guests.networks(view, guest);
    if (present == null || networks.isEmpty()) {
      return new Guests.Place(null, List.of());
    }
    String name = "guest-" + Long.toUnsignedString(time().newChance().nextLong(), 36);
    ServiceSpec spec = Guests.service(view, name, present.id(), guest);
    return new Guests.Place(swarm.services().create(spec).id(), networks);
  }

  @Override
  public void identify(Guests.Identity identity) {
    swarm.services().updateAsync(identity.service().toString(), identity::in);
  }

  @Override
  public void detach(ServiceId guest) {
    swarm.services().removeAsync(guest.toString());
  }

  @Override
  public void update(long version, ClusterSpec settings, NewSecrets secrets) {
    if (settings.autoLock()) {
      throw new ApiException(
          400,
          "EncryptionConfig.AutoLockManagers: an embedded swarm does not support autolock, because"
              + " its managers start and stop with the application; leave autolock disabled");
    } else if (!secrets.tokens().isEmpty()) {
      throw new ApiException(
          501,
          "an embedded swarm has no join tokens to rotate, because its nodes do not need them");
    } else if (secrets.unlockKey()) {
      throw new ApiException(
          501,
          "an embedded swarm has no unlock key to rotate, because its managers are never locked");
    } else if (secrets.root() != null) {
      throw new ApiException(
          501,
          "an embedded swarm has no root certificate to rotate, because its nodes do not need"
              + " certificates");
    }
    swarm.update(version, settings);
  }
}
