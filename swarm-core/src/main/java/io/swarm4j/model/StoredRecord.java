package io.swarm4j.model;

/**
 * The stored form of an application-defined record, which is a named value in the swarm's
 * replicated state. Only managers hold records. See {@code docs/records.md} in the manual.
 *
 * @param id the id of the record
 * @param meta the version, timestamps, scope and owner of the record
 * @param kind the name of the record's type
 * @param name the name of the record, which is unique within its scope and kind
 * @param value the value, as encoded by the codec of the record's kind
 * @since 0.3.0
 */
public record StoredRecord(RecordId id, Meta meta, String kind, String name, Payload value)
    implements StoreObject {

  /**
   * The prefix of the record kinds that the swarm uses internally. Records of these kinds do not
   * count against any limit.
   */
  public static final String RESERVED = "swarm4j.";

  /**
   * {@return a new record that has not been stored yet}
   *
   * @param scope the name of the record's scope, or an empty string for the default scope
   * @param kind the name of the record's type
   * @param name the name of the record
   * @param value the encoded value
   */
  public static StoredRecord of(String scope, String kind, String name, Payload value) {
    return new StoredRecord(RecordId.of(scope, kind, name), Meta.NEW.in(scope), kind, name, value);
  }

  /** {@return whether this record has a kind that the swarm uses internally} */
  public boolean isReserved() {
    return kind.startsWith(RESERVED);
  }

  /**
   * {@return a copy of this record whose value is replaced by zeros} The result is for callers that
   * may know that the record exists, but may not read it.
   */
  public StoredRecord masked() {
    return new StoredRecord(id, meta, kind, name, value.masked());
  }

  @Override
  public StoredRecord withMeta(Meta newMeta) {
    return new StoredRecord(id, newMeta, kind, name, value);
  }
}
