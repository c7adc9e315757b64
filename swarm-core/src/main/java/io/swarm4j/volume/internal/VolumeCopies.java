package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.CopyFacts.Use;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Stores the {@link CopyFacts} of each record. This class is stateless. */
public final class VolumeCopies {
  static final RecordKind<CopyFacts> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "volume-copy", RecordFormat.encoded(CopyFacts.class))
          .fromAnyScope();

  private VolumeCopies() {}

  public static CopyFacts of(State state, Volume copy) {
    StoredRecord record = RECORDS.find(state, copy.id());
    return record == null ? CopyFacts.of(0, copy.meta().createdAt()) : RECORDS.read(record);
  }

  static void update(Transaction tx, Volume copy, UnaryOperator<CopyFacts> change) {
    CopyFacts before = of(tx, copy);
    CopyFacts after = change.apply(before);
    if (!after.equals(before)) {
      RECORDS.put(tx, copy.id(), after);
    }
  }

  /**
   * Stores the facts of a record that gets its first claim.
   *
   * @param alias a record of another node for the same files, or null
   */
  static void begin(Transaction tx, Volume copy, VolumeName name, @Nullable Volume alias) {
    List<Volume> others = VolumeClaims.current(tx, name);
    boolean found =
        others.isEmpty()
            ? !UnrecordedVolumes.listing(tx).copiesOf(copy.scope(), copy.name()).isEmpty()
            : of(tx, others.getFirst()).found();
    CopyFacts facts =
        alias == null
            ? CopyFacts.of(tx.revision(), tx.now()).withLabels(name.mounts().getFirst().labels())
            : of(tx, alias);
    RECORDS.put(tx, copy.id(), facts.withFound(found));
  }

  /** Records how a service mounts a copy. */
  static void use(Transaction tx, Volume copy, VolumeName name) {
    use(tx, copy, name.service(), name.isWritten());
  }

  private static void use(Transaction tx, Volume copy, Service service, boolean writes) {
    update(
        tx,
        copy,
        facts -> {
          Map<String, Use> users = new TreeMap<>(facts.users());
          users.merge(
              service.name().toLowerCase(Locale.ROOT),
              new Use(writes, DataPolicies.isRequired(tx, service)),
              (former, now) -> new Use(former.writes() || now.writes(), now.requires()));
          return facts.withUsers(users);
        });
  }

  /** Copies a service's data policy into its volume records, which outlast the service. */
  public static void followPolicy(Transaction tx, Service service) {
    for (Volume copy : VolumeIndex.claimedBy(tx, service.scope(), service.name())) {
      use(
          tx,
          copy,
          service,
          !of(tx, copy).users().containsKey(service.name().toLowerCase(Locale.ROOT)));
    }
  }

  /** Marks a volume as created. Its node must then never create an empty replacement. */
  static void setCreated(Transaction tx, Volume copy) {
    // A name with the placeholder for a secret or a config cannot be looked up.
    if (!copy.name().contains("{{")) {
      update(
          tx,
          copy,
          facts ->
              facts.presence() == Presence.REPLACED ? facts : facts.withPresence(Presence.PRESENT));
    }
  }

  /** Updates the volume records of a node from the node's report of its volumes. */
  public static void report(Transaction tx, NodeId node, VolumeReport report) {
    report.answers().forEach(answer -> VolumeProbes.answer(tx, node, answer));
    for (VolumeReport.Sighting sighting : report.sightings()) {
      String scope = HeldVolumes.scopeName(tx, sighting.volume());
      Volume copy =
          scope == null ? null : tx.volume(VolumeId.of(scope, sighting.volume().name(), node));
      // The files that await their deletion are not those of a record that was made since.
      if (copy != null
          && of(tx, copy).since() == sighting.since()
          && !PendingDeletions.isPending(tx, node, copy.scope(), copy.name())) {
        update(tx, copy, facts -> facts.withPresence(sighting.presence()));
        VolumeCatalog.forgetIfGone(tx, copy);
      }
    }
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
}
