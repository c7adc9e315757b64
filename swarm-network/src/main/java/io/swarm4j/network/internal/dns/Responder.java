package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Id;
import io.swarm4j.model.NetworkId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the reply to a DNS query, without performing any I/O. This class is not thread-safe.
 *
 * <p>Answers are cached by question, the client's networks and the revision of the state. A
 * repeated query therefore costs only one lookup and one copy.
 */
final class Responder {
  /** What the caller must do with a query after {@link #respond}. */
  enum Outcome {
    /** The reply is complete and can be sent. */
    REPLY,
    /** The name is not in the swarm, so the query must be forwarded to another server. */
    FORWARD,
    /** The message is not a query and gets no reply. */
    NONE
  }

  /** Who answers a client's queries for names outside the swarm. */
  enum Fallback {
    /**
     * The host's upstream DNS servers answer the query. They are not used if all of the client's
     * networks are internal.
     */
    UPSTREAMS,
    /** This server refuses the query, so that the client falls back to its own DNS servers. */
    OWN_SERVERS,
    /**
     * This server forwards the query to the Docker Engine's resolver, which runs in the client's
     * container.
     */
    OWN_RESOLVER
  }

  /**
   * The largest UDP payload that passes through all networks. The server also announces this size
   * through EDNS.
   */
  static final int LARGEST_DATAGRAM = 1232;

  static final int LARGEST_MESSAGE = 65_535;
  private static final int OPT_BYTES = 11;
  private static final int MAX_NETWORK_SETS = 4096;

  private final Zone zone;
  private final BooleanSupplier forwards;
  private final DnsQuery query = new DnsQuery();
  private final Map<List<NetworkId>, AnswerTable> tables = new HashMap<>();
  private int turn;

  /**
   * Creates a responder for a zone.
   *
   * @param forwards returns whether there are upstream servers for names outside the swarm
   */
  Responder(Zone zone, BooleanSupplier forwards) {
    this.zone = zone;
    this.forwards = forwards;
  }

  /**
   * Parses a message and writes the reply, unless the message must be forwarded or ignored.
   *
   * @param message the query, from position 0 to its limit; it is not modified
   * @param networks the networks whose names the client may see
   * @param asker the task or service that owns the client's address; null if there is none
   * @param fallback supplies who answers names outside the swarm; it is called only for such a name
   * @param datagram whether the reply must fit into one UDP datagram
   * @param reply the buffer that receives the reply, from position 0 to its limit
   */
  Outcome respond(
      ByteBuffer message,
      List<NetworkId> networks,
      @Nullable Id asker,
      Supplier<Fallback> fallback,
      boolean datagram,
      ByteBuffer reply) {
    DnsQuery.Verdict verdict = query.read(message);
    return switch (verdict) {
      case IGNORE -> Outcome.NONE;
      case QUESTION ->
          answer(
              message,
              networks,
              asker,
              fallback,
              datagram ? datagramLimit() : LARGEST_MESSAGE,
              reply);
      case MALFORMED -> {
        writeError(Wire.FORMAT_ERROR, message, reply);
        yield Outcome.REPLY;
      }
      case NOT_IMPLEMENTED -> {
        writeError(Wire.NOT_IMPLEMENTED, message, reply);
        yield Outcome.REPLY;
      }
      case REFUSED -> {
        writeError(Wire.REFUSED, message, reply);
        yield Outcome.REPLY;
      }
      case BAD_VERSION -> {
        writeHead(Wire.NO_ERROR, message, reply);
        writeOpt(Wire.BAD_VERSION_UPPER, reply);
        reply.flip();
        yield Outcome.REPLY;
      }
    };
  }

  private Outcome answer(
      ByteBuffer message,
      List<NetworkId> networks,
      @Nullable Id asker,
      Supplier<Fallback> fallback,
      int limit,
      ByteBuffer reply) {
    Answer answer = find(networks, asker);
    if (answer != null) {
      write(answer, message, limit, reply);
      return Outcome.REPLY;
    }
    Fallback next = fallback.get();
    if (next == Fallback.OWN_SERVERS) {
      writeError(Wire.REFUSED, message, reply);
    } else if (next == Fallback.OWN_RESOLVER
        || (forwards.getAsBoolean() && !zone.areInternal(networks))) {
      return Outcome.FORWARD;
    } else {
      write(Answer.nothing(Wire.NAME_ERROR, 0), message, limit, reply);
    }
    return Outcome.REPLY;
  }

  /**
   * Returns the maximum size of a UDP reply to the current query that both the client and this
   * server support.
   */
  private int datagramLimit() {
    return Math.min(query.limit(), LARGEST_DATAGRAM);
  }

  /**
   * Returns the combined length of the header and the question section of the most recent query.
   */
  int questionEnd() {
    return query.questionEnd();
  }

  private @Nullable Answer find(List<NetworkId> networks, @Nullable Id asker) {
    long revision = zone.revision();
    AnswerTable table = tables.get(networks);
    Answer known = table == null ? null : table.get(query.key(), query.keyLength(), revision);
    if (known != null) {
      return known;
    }
    String name = query.name();
    Answer answer = name == null ? null : zone.answer(name, query.type(), networks);
    if (answer == null && name != null && name.endsWith(Zone.SCOPES)) {
      // Returns this answer without caching it. The cache is shared by all clients on the same
      // networks, but this answer depends on the individual client.
      return zone.answerRouter(name, query.type(), asker);
    }
    if (answer != null && answer.code() == Wire.NO_ERROR) {
      if (tables.size() == MAX_NETWORK_SETS) {
        tables.clear();
      }
      tables
          .computeIfAbsent(networks, _ -> new AnswerTable())
          .put(query.key(), query.keyLength(), revision, answer);
    }
    return answer;
  }

  private void write(Answer answer, ByteBuffer message, int limit, ByteBuffer reply) {
    writeHead(answer.code(), message, reply);
    int room = limit - (query.edns() ? OPT_BYTES : 0);
    byte[][] records = answer.records();
    int written = 0;
    int first = records.length > 1 ? Math.floorMod(turn++, records.length) : 0;
    while (written < records.length) {
      byte[] record = records[(first + written) % records.length];
      if (reply.position() + record.length > room) {
        reply.putShort(2, (short) (reply.getShort(2) | Wire.TRUNCATED));
        break;
      }
      reply.put(record);
      written++;
    }
    reply.putShort(6, (short) written);
    boolean complete = written == records.length;
    reply.putShort(8, (short) (complete ? append(answer.authority(), room, reply) : 0));
    reply.putShort(10, (short) (complete ? append(answer.additional(), room, reply) : 0));
    if (query.edns()) {
      writeOpt(0, reply);
    }
    reply.flip();
  }

  private static int append(byte[][] records, int room, ByteBuffer reply) {
    int written = 0;
    for (byte[] record : records) {
      if (reply.position() + record.length > room) {
        break;
      }
      reply.put(record);
      written++;
    }
    return written;
  }

  private void writeError(int code, ByteBuffer message, ByteBuffer reply) {
    writeHead(code, message, reply);
    if (query.edns()) {
      writeOpt(0, reply);
    }
    reply.flip();
  }

  /**
   * Writes the header and the question section of the reply, with all record counts set to zero.
   */
  private void writeHead(int code, ByteBuffer message, ByteBuffer reply) {
    int flags =
        Wire.RESPONSE
            | (query.flags() & (Wire.OPCODE | Wire.RECURSION_DESIRED | Wire.CHECKING_DISABLED))
            | (code == Wire.NO_ERROR || code == Wire.NAME_ERROR ? Wire.AUTHORITATIVE : 0)
            | (forwards.getAsBoolean() ? Wire.RECURSION_AVAILABLE : 0)
            | code;
    int end = query.questionEnd();
    reply.clear();
    reply.putShort((short) query.id()).putShort((short) flags);
    reply.putShort((short) (end > Wire.HEADER ? 1 : 0)).putShort((short) 0).putInt(0);
    reply.put(Wire.HEADER, message, Wire.HEADER, end - Wire.HEADER).position(end);
  }

  private void writeOpt(int upperCode, ByteBuffer reply) {
    reply.putShort(10, (short) (reply.getShort(10) + 1));
    reply.put((byte) 0).putShort((short) Wire.OPT).putShort((short) LARGEST_DATAGRAM);
    reply.put((byte) upperCode).put((byte) 0);
    reply.putShort((short) (query.dnssecOk() ? Wire.DNSSEC_OK : 0)).putShort((short) 0);
  }
}
