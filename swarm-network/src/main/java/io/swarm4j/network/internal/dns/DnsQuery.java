package io.swarm4j.network.internal.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Parses DNS queries in wire format (RFC 1035, with EDNS from RFC 6891). One instance is reused for
 * successive queries, so that parsing allocates no objects. This class is not thread-safe.
 */
final class DnsQuery {
  /** The result of parsing a DNS message. */
  enum Verdict {
    /** The message is a valid query that can be answered. */
    QUESTION,
    /**
     * The message is not a query and gets no reply, because a reply could start an endless exchange
     * between two servers.
     */
    IGNORE,
    MALFORMED,
    NOT_IMPLEMENTED,
    /** The query asks for a class other than IN or ANY. */
    REFUSED,
    BAD_VERSION
  }

  /** The maximum size of a UDP reply to a client that does not announce a larger size with EDNS. */
  private static final int CLASSIC_LIMIT = 512;

  private static final int MAX_NAME_LENGTH = 255;
  private static final int MAX_LABEL_LENGTH = 63;
  private static final int TYPE_AND_CLASS = 4;
  private static final int RECORD_HEAD = 10;
  private static final int POINTER = 0xc0;

  private final byte[] key = new byte[MAX_NAME_LENGTH + 2];
  private int keyLength;
  private int id;
  private int flags;
  private int type;
  private int questionEnd;
  private boolean edns;
  private boolean dnssecOk;
  private int limit;

  /**
   * Parses a message from position 0 to its limit.
   *
   * @param message the message, whose content and position are not modified
   */
  Verdict read(ByteBuffer message) {
    questionEnd = Wire.HEADER;
    edns = false;
    dnssecOk = false;
    limit = CLASSIC_LIMIT;
    if (message.limit() < Wire.HEADER) {
      return Verdict.IGNORE;
    }
    id = message.getShort(0) & 0xffff;
    flags = message.getShort(2) & 0xffff;
    if ((flags & Wire.RESPONSE) != 0) {
      return Verdict.IGNORE;
    }
    if ((flags & Wire.OPCODE) != 0) {
      return Verdict.NOT_IMPLEMENTED;
    }
    if (count(message, 4) != 1 || !readQuestion(message)) {
      return Verdict.MALFORMED;
    }
    int questionClass = message.getShort(questionEnd - 2) & 0xffff;
    Verdict rest = readRecords(message);
    return rest == Verdict.QUESTION
            && questionClass != Wire.CLASS_IN
            && questionClass != Wire.CLASS_ANY
        ? Verdict.REFUSED
        : rest;
  }

  private static int count(ByteBuffer message, int at) {
    return message.getShort(at) & 0xffff;
  }

  private boolean readQuestion(ByteBuffer message) {
    int end = message.limit();
    int at = Wire.HEADER;
    keyLength = 0;
    while (at < end) {
      int length = message.get(at++) & 0xff;
      if (length > MAX_LABEL_LENGTH
          || keyLength + 1 + length > MAX_NAME_LENGTH
          || at + length > end) {
        return false;
      }
      key[keyLength++] = (byte) length;
      for (int i = 0; i < length; i++) {
        byte b = message.get(at++);
        key[keyLength++] = b >= 'A' && b <= 'Z' ? (byte) (b + 32) : b;
      }
      if (length == 0) {
        if (at + TYPE_AND_CLASS > end) {
          return false;
        }
        type = message.getShort(at) & 0xffff;
        key[keyLength++] = (byte) (type >>> 8);
        key[keyLength++] = (byte) type;
        questionEnd = at + TYPE_AND_CLASS;
        return true;
      }
    }
    return false;
  }

  /** Scans the records after the question section for an EDNS record, and reads its options. */
  private Verdict readRecords(ByteBuffer message) {
    int end = message.limit();
    int at = questionEnd;
    int records = count(message, 6) + count(message, 8) + count(message, 10);
    for (int i = 0; i < records; i++) {
      boolean root = at < end && message.get(at) == 0;
      at = skipName(message, at);
      if (at < 0 || at + RECORD_HEAD > end) {
        return Verdict.MALFORMED;
      }
      int recordType = message.getShort(at) & 0xffff;
      int dataLength = message.getShort(at + 8) & 0xffff;
      if (recordType == Wire.OPT) {
        if (!root || edns) {
          return Verdict.MALFORMED;
        }
        edns = true;
        limit = Math.max(CLASSIC_LIMIT, message.getShort(at + 2) & 0xffff);
        dnssecOk = (message.getShort(at + 6) & Wire.DNSSEC_OK) != 0;
        if (message.get(at + 5) != 0) {
          return Verdict.BAD_VERSION;
        }
      }
      at += RECORD_HEAD + dataLength;
      if (at > end) {
        return Verdict.MALFORMED;
      }
    }
    return Verdict.QUESTION;
  }

  private static int skipName(ByteBuffer message, int from) {
    int at = from;
    while (at < message.limit()) {
      int length = message.get(at) & 0xff;
      if (length == 0) {
        return at + 1;
      }
      if ((length & POINTER) == POINTER) {
        return at + 2;
      }
      if (length > MAX_LABEL_LENGTH) {
        return -1;
      }
      at += 1 + length;
    }
    return -1;
  }

  int id() {
    return id;
  }

  int flags() {
    return flags;
  }

  int type() {
    return type;
  }

  /**
   * Returns the offset at which the question section ends, or the end of the header if there is no
   * valid question to repeat in the reply.
   */
  int questionEnd() {
    return questionEnd;
  }

  boolean edns() {
    return edns;
  }

  boolean dnssecOk() {
    return dnssecOk;
  }

  /** Returns the maximum size of a UDP reply that the client accepts. */
  int limit() {
    return limit;
  }

  /**
   * Returns the cache key of the query: the lower-case name and the record type in wire format.
   * Only the first {@link #keyLength} bytes are valid.
   */
  byte[] key() {
    return key;
  }

  int keyLength() {
    return keyLength;
  }

  /**
   * Returns the queried name in lower case without the final dot, or null if one of its labels
   * contains a dot.
   */
  @Nullable String name() {
    StringBuilder name = new StringBuilder(keyLength);
    int at = 0;
    while (key[at] != 0) {
      int length = key[at++];
      for (int i = at; i < at + length; i++) {
        if (key[i] == '.') {
          return null;
        }
      }
      if (!name.isEmpty()) {
        name.append('.');
      }
      name.append(new String(key, at, length, ISO_8859_1));
      at += length;
    }
    return name.toString();
  }
}
