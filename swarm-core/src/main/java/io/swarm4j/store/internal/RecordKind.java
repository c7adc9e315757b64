package io.swarm4j.store.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A kind of the records in which the swarm keeps its own state. The class that owns a kind declares
 * it as a constant:
 *
 * <pre>{@code
 * private static final RecordKind<Stops> STOPS =
 *     RecordKind.of(
 *         StoredRecord.RESERVED + "last-slots", RecordFormat.encoded(Stops.class));
 * }</pre>
 *
 * <p>{@code StoredRecordsTest} finds these constants, and requires pinned bytes and a row in {@code
 * docs/contributors/formats.md} for each of them.
 *
 * <p>A record's <em>key</em> is any object whose string form is the record's name. Records are in
 * the default scope, unless {@link #in} chooses another. A name that ends with a dot stands for a
 * <em>family</em> of kinds, such as one for each job, from which {@link #with} selects one.
 *
 * <p>Instances are immutable.
 *
 * @param <T> the type of the values
 */
public final class RecordKind<T> {
  private final String name;

  private final RecordFormat<T> format;
  private final String scope;
  private final boolean ignoresConfinement;

  private RecordKind(
      String name, RecordFormat<T> format, String scope, boolean ignoresConfinement) {
    this.name = name;

    this.format = format;
    this.scope = scope;
    this.ignoresConfinement = ignoresConfinement;
  }

  /**
   * Declares a kind. If the previous release would do harm by ignoring a new kind, the owner must
   * check or raise the swarm's feature level before it writes.
   *
   * @param name the name, which begins with {@link StoredRecord#RESERVED}
   */
  public static <T> RecordKind<T> of(String name, RecordFormat<T> format) {
    return new RecordKind<>(name, format, Scope.DEFAULT, false);
  }

  /**
   * Returns this kind with access through the view or transaction of any scope. Callers must not
   * expose the records of other scopes to a tenant.
   */
  public RecordKind<T> fromAnyScope() {
    return new RecordKind<>(name, format, scope, true);
  }

  /** Returns this kind for the records of the given scope. */
  public RecordKind<T> in(String otherScope) {
    return new RecordKind<>(name, format, otherScope, ignoresConfinement);
  }

  /** Returns the member of this family whose name ends with the given suffix. */
  public RecordKind<T> with(Object suffix) {
    // Many records share one kind, and would otherwise each retain a copy of its name.
    return new RecordKind<>((name + suffix).intern(), format, scope, ignoresConfinement);
  }

  public String name() {
    return name;
  }

  /** Checks whether an object is a record of this kind or family. */
  public boolean includes(@Nullable StoreObject object) {
    return object instanceof StoredRecord record
        && (name.endsWith(".") ? record.kind().startsWith(name) : record.kind().equals(name));
  }

  /** Returns the suffix that selects the kind of a record within this family. */
  public String suffixOf(StoredRecord record) {
    return record.kind().substring(name.length());
  }

  public RecordId id(Object key) {
    return RecordId.of(scope, name, key.toString());
  }

  /** Returns the records of this kind. The state, and not {@link #in}, determines their scope. */
  public List<StoredRecord> all(State state) {
    return accessible(state).records(name);
  }

  public @Nullable StoredRecord find(State state, Object key) {
    return accessible(state).record(id(key));
  }

  /** Returns the stored value for a key, or {@code absent} if there is no such record. */
  public T get(State state, Object key, T absent) {
    StoredRecord record = find(state, key);
    return record == null ? absent : read(record);
  }

  /**
   * Decodes the value of a record. The exception for a damaged value names the kind and the key.
   */
  public T read(StoredRecord record) {
    try {
      return format.decode(record);
    } catch (RuntimeException failure) {
      throw naming(record, failure);
    }
  }

  /** Returns a failure that names a record, and that the same catch clauses handle as the cause. */
  private static RuntimeException naming(StoredRecord record, RuntimeException cause) {
    String place = "the stored record '" + record.name() + "' of kind " + record.kind();
    if (cause instanceof NewerDataException newer) {
      return newer.in(place);
    }
    String damaged = place + " is damaged: ";
    if (cause instanceof InvalidSpecException invalid) {
      return new InvalidSpecException(
          invalid.faults().stream()
              .map(each ->
                  new Fault(each.code(), damaged + each.path(), each.value(), each.accepted()))
              .toList());
    }
    return cause instanceof SwarmException
        ? new CorruptDataException(damaged + cause.getMessage(), cause)
        : new IllegalStateException(damaged + cause, cause);
  }

  /** Returns a record that has not been stored yet. */
  public StoredRecord record(Object key, T value) {
    return StoredRecord.of(scope, name, key.toString(), format.encode(value));
  }

  /** Stores a value, unless the record already has the same bytes. */
  public void put(Transaction tx, Object key, T value) {
    StoredRecord record = record(key, value);
    StoredRecord present = accessible(tx).record(record.id());
    if (present == null || !present.value().equals(record.value())) {
      accessible(tx).put(present == null ? record : record.withMeta(present.meta()));
    }
  }

  /** Deletes the record for a key, if there is one. */
  public void delete(Transaction tx, Object key) {
    accessible(tx).delete(id(key));
  }

  private State accessible(State state) {
    return ignoresConfinement ? Confinement.whole(state) : state;
  }

  private Transaction accessible(Transaction tx) {
    return ignoresConfinement ? Confinement.whole(tx) : tx;
  }
}
