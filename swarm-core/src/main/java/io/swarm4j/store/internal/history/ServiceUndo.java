package io.swarm4j.store.internal.history;

import io.swarm4j.model.Hold;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UpdateStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values that a service had before a change, from which the history reconstructs the earlier
 * service. The change may be a new spec, progress of a rolling update, or the removal of the
 * service.
 *
 * @param dropped the old spec versions that the service no longer retains after the change
 */
record ServiceUndo(
    ServiceId id,
    long specVersion,
    long previousVersion,
    @Nullable UpdateStatus updateStatus,
    @Nullable Instant removed,
    List<SpecRevision> dropped,
    @Nullable Hold hold,
    List<Integer> canarySlots)
    implements ObjectUndo {

  static boolean isOfNote(Service before, Service after) {
    return before.specVersion() != after.specVersion()
        || !Objects.equals(before.updateStatus(), after.updateStatus())
        || !Objects.equals(before.hold(), after.hold())
        || !before.canarySlots().equals(after.canarySlots())
        || !Objects.equals(before.removed(), after.removed())
        || !dropped(before, after).isEmpty();
  }

  static ServiceUndo of(Service before, Service after) {
    return new ServiceUndo(
        before.id(),
        before.specVersion(),
        before.previousVersion(),
        before.updateStatus(),
        before.removed(),
        HiddenValues.hide(dropped(before, after), before),
        before.hold(),
        before.canarySlots());
  }

  @SuppressWarnings("ReferenceEquality")
  private static List<SpecRevision> dropped(Service before, Service after) {
    if (before.history() == after.history() && before.specVersion() == after.specVersion()) {
      return List.of();
    }
    return before.history().stream()
        .filter(revision -> after.specAt(revision.version()) == null)
        .toList();
  }

  @Override
  public void takeBack(GoingBack state) {
    state.put(id, before(state.get(id)));
  }

  private Service before(@Nullable StoreObject after) {
    Service service =
        (Service)
            Objects.requireNonNull(
                after,
                "the history has a change of a service that is missing from the later state");
    List<SpecRevision> specs = new ArrayList<>(service.history());
    specs.add(new SpecRevision(service.specVersion(), service.spec()));
    specs.addAll(dropped);
    specs.sort(Comparator.comparingLong(SpecRevision::version).reversed());
    specs = HiddenValues.reveal(specs);
    specs.removeIf(revision -> revision.version() > specVersion);
    return new Service(
        service.id(),
        service.meta(),
        specs.getFirst().spec(),
        specVersion,
        specs.subList(1, specs.size()),
        previousVersion,
        service.endpoint(),
        updateStatus,
        service.job(),
        removed,
        service.rollouts().stream().filter(each -> each.toVersion() <= specVersion).toList(),
        service.envKnownFrom(),
        false,
        hold,
        canarySlots,
        0,
        null);
  }
}
