package io.swarm4j.internal.records;

import io.swarm4j.Records;
import io.swarm4j.internal.calls.RecordNames;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.StoredText;
import io.swarm4j.store.State;
import io.swarm4j.write.internal.Premise;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Implements {@link Records} for one kind of record in the scope of the given host. */
public record RecordsApi<T>(Host host, String kind, Codec<T> codec) implements Records<T> {
  private static final int MAX_BYTES = 64 << 10;
  private static final Pattern KIND = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}");

  public RecordsApi {
    Check.of("Records")
        .present(codec, "codec")
        .that(
            kind != null && KIND.matcher(kind).matches() && !kind.startsWith(StoredRecord.RESERVED),
            "kind",
            kind,
            "1 to 63 letters, digits, '_', '.' and '-', beginning with a letter or digit, and not"
                + " with "
                + StoredRecord.RESERVED)
        .orThrow();
  }

  /**
   * Casts a user-supplied {@link Records} instance to this implementation. Also checks that the
   * caller, represented by {@code user}, may access the records. Only the operator may access the
   * records of another scope.
   */
  static <T> RecordsApi<T> of(Host user, Records<T> records) {
    if (!(records instanceof RecordsApi<T> own)) {
      throw new IllegalArgumentException(
          "the Records instance must be obtained from Swarm.records, but was: " + records);
    }
    if (!Objects.equals(own.host.scopeId(), user.scopeId())) {
      user.requireOperator("the records of another scope");
    }
    return own;
  }

  Premise.Key key(String name) {
    return new Premise.Key(
        Premise.Type.RECORD, host.scope(), kind, RecordNames.checked("Record", "name", name));
  }

  public RecordId id(String name) {
    return RecordId.of(host.scope(), kind, RecordNames.checked("Record", "name", name));
  }

  boolean has(StoredRecord record) {
    return record.kind().equals(kind) && record.scope().equals(host.scope());
  }

  List<StoredRecord> stored(State state) {
    return state.in(host.scope()).records(kind).stream()
        .sorted(Comparator.comparing(StoredRecord::name))
        .toList();
  }

  StoredRecord encode(String name, T value) {
    Check.of("Record")
        .present(value, "value")
        .that(
            !(value instanceof String text && StoredText.changes(text)),
            "value",
            "an unpaired surrogate in " + kind + " " + name,
            "whole characters; do not cut a text within an emoji")
        .orThrow();
    byte[] bytes;
    try {
      bytes = Objects.requireNonNull(codec.encode(value));
    } catch (Exception failure) {
      throw refusal(name, "a value that the codec of its kind can encode", failure);
    }
    Check.of("Record")
        .that(
            bytes.length <= MAX_BYTES,
            "value",
            bytes.length + " bytes for " + kind + " " + name,
            "at most " + MAX_BYTES + " bytes; split it, or keep large data elsewhere")
        .orThrow();
    return StoredRecord.of(host.scope(), kind, name, new Payload(bytes));
  }

  public T decode(StoredRecord record) {
    try {
      return Objects.requireNonNull(codec.decode(record.value().bytes()));
    } catch (Exception failure) {
      throw refusal(
          record.name(),
          "a value that the codec of its kind can decode; use a codec that reads it, or replace or"
              + " remove the record",
          failure);
    }
  }

  /**
   * Returns the exception to throw when a codec fails. Only the type and stack trace of the failure
   * are kept, because its message may contain the record's value.
   */
  private SwarmException refusal(String name, String accepted, Exception failure) {
    String type = failure.getClass().getName();
    Fault fault =
        new Fault(
            Fault.Code.INVALID, "value", kind + " " + name + ": its codec threw " + type, accepted);
    Exception where = new Exception(type + " (its message may contain the value, and is hidden)");
    where.setStackTrace(failure.getStackTrace());
    SwarmException refusal = new InvalidSpecException(List.of(fault.under("Record")));
    refusal.addSuppressed(where);
    return refusal;
  }

  private Entry<T> entry(StoredRecord record) {
    return new Entry<>(record.name(), decode(record), record.meta().version());
  }

  @Override
  public T get(String name) {
    return find(name).orElseThrow(() -> NotFoundException.of(kind, name)).value();
  }

  @Override
  public Optional<Entry<T>> find(String name) {
    RecordId id = id(name);
    return Optional.ofNullable(host.view().record(id)).map(this::entry);
  }

  @Override
  public List<Entry<T>> list() {
    return stored(host.view()).stream().map(this::entry).toList();
  }

  @Override
  public long put(String name, T value) {
    return putting(name, value).join();
  }

  public TransactCall putting(String name, T value) {
    return write(tx -> tx.put(this, name, value, true));
  }

  @Override
  public long put(String name, long version, T value) {
    return putting(name, version, value).join();
  }

  public TransactCall putting(String name, long version, T value) {
    return write(tx -> {
      requireVersion(name, version, tx.read(this, name));
      tx.put(this, name, value, true);
    });
  }

  @Override
  public void remove(String name) {
    removing(name).join();
  }

  public TransactCall removing(String name) {
    return write(tx -> tx.remove(this, name));
  }

  @Override
  public void remove(String name, long version) {
    write(
            tx -> {
              requireVersion(name, version, tx.read(this, name));
              tx.remove(this, name);
            })
        .join();
  }

  private void requireVersion(String name, long version, @Nullable StoredRecord present) {
    long actual = present == null ? 0 : present.meta().version();
    if (version == 0 && present != null) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS, kind + " " + name + " already exists");
    } else if (actual != version) {
      throw ConflictException.outOfSequence(kind, name, version, actual);
    }
  }

  private TransactCall write(Consumer<TransactionApi> work) {
    return TransactCall.anonymous(host, work);
  }

  @Override
  public AutoCloseable watch(BiConsumer<String, Optional<T>> listener) {
    return RecordWatch.begin(this, listener);
  }

  @Override
  public String toString() {
    return "records of kind " + kind;
  }
}
