package io.swarm4j.model;

/**
 * The id of an object in the swarm. An id has 128 bits, and is written as 25 characters in base 36.
 *
 * <p>Ids are immutable values, and ids of different types are never equal. Their natural order is
 * the same as the order of their text forms.
 */
public sealed interface Id extends Comparable<Id>
    permits ClusterId,
        ConfigId,
        NetworkId,
        NodeId,
        RecordId,
        ScopeId,
        SecretId,
        ServiceId,
        TaskId,
        UsageAccountId,
        VolumeId {

  /** {@return the upper 64 bits of this id} */
  long hi();

  /** {@return the lower 64 bits of this id} */
  long lo();

  /** The number of characters in the text form of every id. */
  int TEXT_LENGTH = 25;

  @Override
  default int compareTo(Id other) {
    int upper = Long.compareUnsigned(hi(), other.hi());
    return upper != 0 ? upper : Long.compareUnsigned(lo(), other.lo());
  }
}
