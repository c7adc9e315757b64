package io.swarm4j.network.internal.dns;

import java.util.List;

/**
 * The part of a DNS reply that is the same for every query with the same question, which is
 * everything except the header and the question section.
 *
 * @param code the response code
 * @param records the records of the answer section, whose order rotates from reply to reply
 * @param authority the records of the authority section
 * @param additional the records of the additional section, which are dropped if they do not fit
 */
record Answer(int code, byte[][] records, byte[][] authority, byte[][] additional) {
  private static final byte[][] NONE = {};

  static Answer of(List<byte[]> records) {
    return of(records, List.of());
  }

  static Answer of(List<byte[]> records, List<byte[]> additional) {
    return new Answer(
        Wire.NO_ERROR, records.toArray(byte[][]::new), NONE, additional.toArray(byte[][]::new));
  }

  /**
   * Returns a negative answer. The code is {@link Wire#NAME_ERROR} if the name does not exist, or
   * {@link Wire#NO_ERROR} if the name has no records of the requested type.
   */
  static Answer nothing(int code, int ttl) {
    return new Answer(code, NONE, new byte[][] {Wire.startOfAuthority(ttl)}, NONE);
  }
}
