package io.swarm4j.volume.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The internal records of one kind, whose values are texts or encoded records. They are stored in
 * the default scope, and are found from the view of any scope.
 */
record InternalRecords(String kind) {
  List<StoredRecord> all(State state) {
    return Confinement.whole(state).records(kind);
  }

  @Nullable String get(State state, Object name) {
    StoredRecord record = find(state, name);
    return record == null ? null : text(record);
  }

  static String text(StoredRecord record) {
    return new String(record.value().bytes(), StandardCharsets.UTF_8);
  }

  /** Stores a value, unless the record already has it. */
  void put(Transaction tx, Object name, String value) {
    put(tx, name, Payload.of(value));
  }

  void put(Transaction tx, Object name, Payload value) {
    StoredRecord present = find(tx, name);
    if (present == null || !present.value().equals(value)) {
      StoredRecord record = StoredRecord.of(Scope.DEFAULT, kind, name.toString(), value);
      Confinement.whole(tx).put(present == null ? record : record.withMeta(present.meta()));
    }
  }

  @Nullable StoredRecord find(State state, Object name) {
    return Confinement.whole(state).record(id(name));
  }

  void delete(Transaction tx, Object name) {
    Confinement.whole(tx).delete(id(name));
  }

  private RecordId id(Object name) {
    return RecordId.of(Scope.DEFAULT, kind, name.toString());
  }
}
