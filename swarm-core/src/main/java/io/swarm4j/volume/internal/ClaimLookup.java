package io.swarm4j.volume.internal;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the volumes that slots have claimed. {@link VolumeClaims} updates the claims. */
final class ClaimLookup {
  private static final SlotKey FIRST = new SlotKey.Numbered(1);
  private static final SlotKey FIRST_OF_JOB = new SlotKey.Numbered(0);

  private ClaimLookup() {}

  /**
   * Returns the volume in which a service's slot keeps its data for the given volume name, or null
   * if none is recorded.
   */
  static @Nullable Volume own(State state, VolumeName name) {
    return inScope(state, name).volumesClaimed(name.source(), name.slot()).stream()
        .filter(volume -> claim(volume, name) != null)
        .findFirst()
        .orElse(null);
  }

  private static State inScope(State state, VolumeName name) {
    Service service = state.service(name.service());
    return service == null ? state : state.in(service.scope());
  }

  /**
   * Returns the volume's claim for the service, slot and mount source in {@code name}, or null if
   * there is none. A claim is the stored record that a slot uses the volume.
   */
  static @Nullable Claim claim(Volume volume, VolumeName name) {
    String source = name.source();
    for (Claim claim : volume.claims()) {
      if (claim.slot().equals(name.slot())
          && claim.service().equalsIgnoreCase(name.spec().name())
          && claim.source().equals(source)) {
        return claim;
      }
    }
    return null;
  }

  /**
   * Finds the volumes of other services for a replica that has no volume of its own yet.
   *
   * <p>Services that mount the same volume name share volumes by slot number. For example, {@code
   * web.2} and {@code backup.2} use the same volume. Slot 0 of a job shares with slot 1 of a
   * service.
   *
   * @param required whether a job must run on the node that has its data. If so, every slot of the
   *     job shares with slot 1 of a service
   */
  static List<Volume> shared(State state, VolumeName name, boolean required) {
    if (!(name.slot() instanceof SlotKey.Numbered slot)) {
      return List.of();
    }
    boolean job = name.spec().mode().isJob();
    boolean first = job ? required || slot.number() == 0 : slot.number() == 1;
    return (first ? Stream.of(FIRST, FIRST_OF_JOB) : Stream.of(slot))
        .flatMap(key ->
            inScope(state, name).volumesClaimed(name.source(), key).stream()
                .filter(volume -> isClaimedByOther(volume, key, name.spec())))
        .filter(volume -> DataPolicies.counts(state, volume, required))
        .distinct()
        .toList();
  }

  /**
   * Finds the volume that another service uses under the same name, but in a slot with another
   * number. For example, a backup job mounts {@code data-3}, which is the volume {@code
   * data-{{.Task.Slot}}} of {@code db.3}. Returns null unless there is exactly one such volume.
   *
   * <p>Replicas that all mount the same name get no volume from this method, because each needs its
   * own copy.
   *
   * @param required whether a job must run on the node that has its data. If not, only the job's
   *     first slot follows a volume that all its slots mount
   */
  static @Nullable Volume ofOtherSlot(State state, VolumeName name, boolean required) {
    List<Volume> found = ofOtherSlots(state, name, required);
    return found.size() == 1 && isOfOthers(found.get(0), name) ? found.get(0) : null;
  }

  /** Returns all volumes among which {@link #ofOtherSlot} chooses. */
  static List<Volume> ofOtherSlots(State state, VolumeName name, boolean required) {
    if (!(name.slot() instanceof SlotKey.Numbered slot)) {
      return List.of();
    }
    State scope = inScope(state, name);
    ServiceSpec spec = name.spec();
    String source = name.source();
    boolean job = spec.mode().isJob();
    SlotKey next = new SlotKey.Numbered(slot.number() + 1);
    Stream<Volume> candidates;
    if (!source.equals(name.in(next).source())) {
      candidates =
          Stream.of(FIRST, FIRST_OF_JOB).flatMap(key -> scope.volumesClaimed(source, key).stream());
    } else if (job
        ? required || slot.number() == 0
        : spec.mode().equals(ServiceSpec.DEFAULT_MODE)) {
      candidates = copiesOf(state, name).stream();
    } else {
      return List.of();
    }
    return candidates.distinct().toList();
  }

  /**
   * Checks whether another service claims a volume, and no other replica of the given slot does.
   */
  static boolean isOfOthers(Volume volume, VolumeName name) {
    Predicate<Claim> foreign = claim -> !claim.service().equalsIgnoreCase(name.spec().name());
    return volume.claims().stream().anyMatch(foreign)
        && (name.spec().mode().isJob()
            || volume.claims().stream()
                .allMatch(foreign.or(claim -> claim.slot().equals(name.slot()))));
  }

  private static boolean isClaimedByOther(Volume volume, SlotKey slot, ServiceSpec spec) {
    return volume.claims().stream()
        .anyMatch(
            claim -> claim.slot().equals(slot) && !claim.service().equalsIgnoreCase(spec.name()));
  }

  /** Returns the record of a volume on a node, or a new record that is not stored yet. */
  static Volume on(State state, String scope, String name, Node node) {
    VolumeId id = VolumeId.of(scope, name, node.id());
    Volume stored = state.volume(id);
    return stored != null
        ? stored
        : new Volume(id, Meta.NEW.in(scope), name, node.id(), node.hostname(), List.of(), false);
  }

  /** Returns a copy with further claims, and without any trace of a move without data. */
  static Volume withAdded(Volume copy, List<Claim> claims) {
    return copy.withClaims(
        Stream.concat(copy.claims().stream(), claims.stream())
            .map(claim -> new Claim(claim.service(), claim.slot(), claim.source(), null, ""))
            .distinct()
            .toList());
  }

  /** Returns the copies on all nodes of the volume that a slot requests. */
  static List<Volume> copiesOf(State state, VolumeName name) {
    Service service = state.service(name.service());
    return service == null ? List.of() : VolumeIndex.named(state, service.scope(), name.source());
  }

  /** Returns the claims of the services that may have written to a copy, without those of jobs. */
  static List<Claim> ofServices(State state, Volume copy) {
    return copy.claims().stream()
        .filter(VolumeCopies.of(state, copy)::isWriter)
        .filter(claim -> !isOfJob(state, copy, claim))
        .toList();
  }

  /** Checks whether a job has made a claim. Only a job has slot 0, which outlasts its removal. */
  static boolean isOfJob(State state, Volume copy, Claim claim) {
    Service service = state.in(copy.scope()).serviceNamed(claim.service());
    return service == null
        ? claim.slot().equals(new SlotKey.Numbered(0))
        : service.spec().mode().isJob();
  }
}
