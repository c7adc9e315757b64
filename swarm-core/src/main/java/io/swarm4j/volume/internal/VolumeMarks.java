package io.swarm4j.volume.internal;

import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.stream.Stream;

/** Remembers two facts about the name of a volume, which outlive its records and its services. */
public final class VolumeMarks {
  private static final RecordKind<String> SHARED =
      RecordKind.of(StoredRecord.RESERVED + "shared-volume-name", RecordFormat.TEXT).fromAnyScope();

  private static final RecordKind<String> GIVEN_UP =
      RecordKind.of(StoredRecord.RESERVED + "former-copies", RecordFormat.TEXT).fromAnyScope();

  private VolumeMarks() {}

  /**
   * Checks whether a node has found the volume to be on shared storage, although no spec shows
   * that.
   */
  static boolean isShared(State state, String scope, String name) {
    return SHARED.find(state, scope + "/" + name) != null;
  }

  static void setShared(Transaction tx, String scope, String name) {
    SHARED.put(tx, scope + "/" + name, name);
  }

  /** Forgets that a volume is on shared storage, and returns whether it was. */
  public static boolean forgetShared(Transaction tx, String scope, String name) {
    boolean was = isShared(tx, scope, name);
    SHARED.delete(tx, scope + "/" + name);
    return was;
  }

  /**
   * Checks whether a copy was released or superseded, so that no unrecorded copy counts as data.
   */
  static boolean hasFormerCopies(State state, String scope, String name) {
    return GIVEN_UP.find(state, scope + "/" + name) != null;
  }

  static void setFormerCopies(Transaction tx, String scope, String name) {
    GIVEN_UP.put(tx, scope + "/" + name, name);
  }

  public static void scopeRemoved(Transaction tx, String scope) {
    Stream.concat(SHARED.all(tx).stream(), GIVEN_UP.all(tx).stream())
        .filter(record -> record.name().startsWith(scope + "/"))
        .toList()
        .forEach(record -> tx.delete(record.id()));
  }

  /** Checks whether a change concerns the marks of a name. */
  static boolean concern(Change change) {
    return SHARED.includes(change.latest()) || GIVEN_UP.includes(change.latest());
  }
}
