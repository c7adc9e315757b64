package io.swarm4j.model;

/**
 * A record of the program's own, as it is stored. Only managers have it.
 *
 * @param id its identity
 * @param meta version, times, scope and owner
 * @param kind what sort of record it is
 * @param name unique within its scope and kind
 * @param value what the codec of its kind has made of it
 */
@SinceLevel(3)
public record StoredRecord(RecordId id, Meta meta, String kind, String name, Payload value)
    implements StoreObject {

  /** Begins the kinds that the swarm keeps for itself; they count against no limit. */
  public static final String RESERVED = "swarm4j.";

  /** A record that is not stored yet. */
  public static StoredRecord of(String scope, String kind, String name, Payload value) {
    return new StoredRecord(RecordId.of(scope, kind, name), Meta.NEW.in(scope), kind, name, value);
  }

  /** Whether its kind is one of the swarm's own. */
  public boolean isReserved() {
    return kind.startsWith(RESERVED);
  }

  /** The same for a reader that may know that there is a value, but not which. */
  public StoredRecord masked() {
    return new StoredRecord(id, meta, kind, name, value.masked());
  }

  @Override
  public StoredRecord withMeta(Meta newMeta) {
    return new StoredRecord(id, newMeta, kind, name, value);
  }
}
