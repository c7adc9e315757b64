package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * A minimal DNS server for one task, which answers only queries of types A and AAAA. It gives
 * libraries that have their own resolver, such as Netty, the same addresses that the task's JVM
 * would find.
 *
 * <p>The swarm's regular name servers are not used for this, because they forward unknown names to
 * the machine's resolver, and because they do not exist if 127.0.0.1 is the only loopback address.
 */
record TaskNameServer(TaskNetwork network) {
  private static final int MAX_BYTES = 512;
  private static final int HEADER = 12;
  private static final int RECORD_HEADER = 12;
  private static final short A = 1;
  private static final short AAAA = 28;
  private static final short INTERNET = 1;

  /**
   * The DNS header flags of an authoritative response with "recursion desired" and "recursion
   * available" set.
   */
  private static final int RESPONSE = 0x8580;

  private static final int NO_SUCH_NAME = 3;
  private static final short NAME_OF_QUESTION = (short) (0xC000 | HEADER);

  void serve(DatagramSocket socket) throws IOException {
    while (true) {
      DatagramPacket packet = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
      socket.receive(packet);
      try {
        packet.setData(answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength())));
      } catch (BufferUnderflowException | IllegalArgumentException malformed) {
        continue;
      }
      socket.send(packet);
    }
  }

  private byte[] answer(ByteBuffer query) {
    StringJoiner name = new StringJoiner(".");
    query.position(HEADER);
    for (int length = query.get() & 0xff; length > 0; length = query.get() & 0xff) {
      byte[] label = new byte[length];
      query.get(label);
      name.add(new String(label, StandardCharsets.US_ASCII));
    }
    short type = query.getShort();
    query.getShort(); // Skip the class of the query.
    List<Ip> found;
    try {
      found = network.resolve(name.toString());
    } catch (UnknownHostException unknown) {
      found = List.of();
    }
    ByteBuffer reply = ByteBuffer.allocate(MAX_BYTES).put(query.flip());
    short count = 0;
    for (Ip address : found) {
      byte[] bytes = address.toInetAddress().getAddress();
      if (type == (address.isV4() ? A : AAAA)
          && reply.remaining() >= RECORD_HEADER + bytes.length) {
        reply.putShort(NAME_OF_QUESTION).putShort(type).putShort(INTERNET);
        // The record has a TTL of 0 seconds.
        reply.putInt(0).putShort((short) bytes.length).put(bytes);
        count++;
      }
    }
    reply.putShort(2, (short) (RESPONSE | (found.isEmpty() ? NO_SUCH_NAME : 0)));
    reply.putShort(4, (short) 1).putShort(6, count).putInt(8, 0);
    return Arrays.copyOf(reply.array(), reply.position());
  }
}
