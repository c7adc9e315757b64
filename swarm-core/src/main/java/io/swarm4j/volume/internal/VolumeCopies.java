package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Doubt;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.CopyFacts.Use;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link CopyFacts} of each volume. A volume without stored facts counts as a copy whose
 * age is unknown. This class is stateless.
 */
public final class VolumeCopies {
  static final RecordKind<CopyFacts> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "volume-copy", RecordFormat.encoded(CopyFacts.class))
          .fromAnyScope();

  private VolumeCopies() {}

  /** Checks whether a change concerns the facts of a copy. */
  public static boolean isOfFacts(Change change) {
    return RECORDS.includes(change.latest());
  }

  public static CopyFacts of(State state, Volume volume) {
    StoredRecord record = RECORDS.find(state, volume.id());
    return record == null ? CopyFacts.of(0, volume.meta().createdAt()) : RECORDS.read(record);
  }

  /** Checks whether the facts of a copy have been stored, and have not changed after a revision. */
  static boolean areAsOf(State state, Volume volume, long revision) {
    StoredRecord record = RECORDS.find(state, volume.id());
    return record != null && record.meta().version() <= revision;
  }

  static void update(Transaction tx, Volume volume, UnaryOperator<CopyFacts> change) {
    CopyFacts before = of(tx, volume);
    CopyFacts after = change.apply(before);
    if (!after.equals(before)) {
      RECORDS.put(tx, volume.id(), after);
    }
  }

  /**
   * Returns the number by which the slots of different services share data. The first slot of a job
   * counts as 1, and the slot of a global service as 0.
   */
  static int number(SlotKey slot) {
    return slot instanceof SlotKey.Numbered numbered ? Math.max(1, numbered.number()) : 0;
  }

  static String name(Volume copy) {
    return "the copy of volume " + copy.name() + " on node " + copy.hostname();
  }

  /** Returns the numbers of the slots that have written to a copy. */
  static Set<Integer> writers(State state, Volume volume) {
    return writers(volume.claims(), of(state, volume));
  }

  static Set<Integer> writers(List<Claim> claims, CopyFacts facts) {
    return claims.stream()
        .filter(facts::isWriter)
        .map(claim -> number(claim.slot()))
        .filter(number -> number > 0)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Checks whether a copy counts as data, because a slot may have written to it or a user has
   * accepted it.
   */
  static boolean isData(State state, Volume volume) {
    CopyFacts facts = of(state, volume);
    return facts.accepted() > 0 || !facts.isOnlyRead(volume.claims());
  }

  /** Sets the doubt about a slot's data in a copy, or removes it if {@code doubt} is null. */
  static void doubt(Transaction tx, Volume volume, int slot, @Nullable Doubt doubt) {
    update(
        tx,
        volume,
        facts -> {
          Map<Integer, Doubt> doubts = new TreeMap<>(facts.doubts());
          doubts.compute(slot, (same, former) -> doubt);
          return facts.withDoubts(doubts);
        });
  }

  /** Records how a service mounts a copy. */
  static void use(Transaction tx, Volume volume, VolumeName name, boolean required) {
    update(
        tx,
        volume,
        facts -> {
          Map<String, Use> users = new TreeMap<>(facts.users());
          users.merge(
              name.spec().name().toLowerCase(Locale.ROOT),
              new Use(name.isWritten(), required),
              (former, now) -> new Use(former.writes() || now.writes(), required));
          return facts
              .withUsers(users)
              .withLabels(
                  facts.users().isEmpty()
                      ? name.mounts().findFirst().orElseThrow().labels()
                      : facts.labels());
        });
  }

  /** Records the current policies of services in their volumes, where they outlast the services. */
  public static void followPolicies(Transaction tx, List<Volume> volumes) {
    for (Volume volume : volumes) {
      for (Claim claim : volume.claims()) {
        Service service = tx.in(volume.scope()).serviceNamed(claim.service());
        if (service != null) {
          boolean required = DataPolicies.isRequired(tx, service.id(), service.spec());
          VolumeName.of(service.id(), service.spec(), claim.slot()).stream()
              .filter(name -> name.source().equals(claim.source()))
              .forEach(name -> use(tx, volume, name, required));
        }
      }
    }
  }

  /** Records that tasks have started on a copy without their data, and forgets deleted tasks. */
  static void startedWithout(Transaction tx, Volume volume, List<TaskId> tasks) {
    update(
        tx,
        volume,
        facts ->
            facts.withStartedWithout(
                Stream.concat(facts.startedWithout().stream(), tasks.stream())
                    .distinct()
                    .filter(task -> tx.task(task) != null)
                    .toList()));
  }

  /**
   * Stores what a node has found. An unused copy is forgotten once it is gone, unless it has
   * diverged.
   */
  public static void report(Transaction tx, NodeId node, VolumeReport report) {

    report.answers().forEach(answer -> VolumeProbes.answer(tx, node, answer));
    for (VolumeReport.Sighting sighting : report.sightings()) {
      String scope = HeldVolumes.scopeName(tx, sighting.volume());
      Volume volume =
          scope == null ? null : tx.volume(VolumeId.of(scope, sighting.volume().name(), node));
      if (volume == null || of(tx, volume).since() != sighting.since()) {
        continue;
      }
      if (sighting.presence() == Presence.MISSING
          && volume.claims().isEmpty()
          && of(tx, volume).divergences().isEmpty()) {
        tx.delete(volume.id());
      } else {
        update(
            tx,
            volume,
            facts ->
                facts
                    .withPresence(sighting.presence())
                    .withBorn(wasGivenUp(tx, facts, sighting) ? tx.now() : facts.born()));
        startedWithout(tx, volume, sighting.startedWithout());
      }
    }
  }

  /**
   * Checks whether a user has removed a volume at its node, or its writers have started without it.
   */
  private static boolean wasGivenUp(State state, CopyFacts facts, VolumeReport.Sighting sighting) {
    return sighting.presence() == Presence.UNSEEN
        ? facts.presence() != Presence.UNSEEN
        : sighting.presence() == Presence.PRESENT
            && sighting.startedWithout().stream()
                .anyMatch(
                    task -> state.task(task) != null && !facts.startedWithout().contains(task));
  }

  /** Deletes the facts of a volume unless the volume is recorded. */
  public static void forgetIfReleased(Transaction tx, VolumeId volume) {
    if (tx.volume(volume) == null) {
      RECORDS.delete(tx, volume);
    }
  }

  /** Deletes the records that a previous leader or an interrupted request has left behind. */
  public static void tidy(Transaction tx) {
    List.copyOf(RECORDS.all(tx))
        .forEach(record -> forgetIfReleased(tx, VolumeId.parse(record.name())));
    VolumeProbes.forgetAll(tx);
  }

  /** Records that a task writes to a copy, and cannot have known what the lost revisions said. */
  static void written(Transaction tx, Volume copy) {
    update(tx, copy, facts -> facts.withWrittenAfter(LostRevisions.of(tx).gaps()));
  }
}
