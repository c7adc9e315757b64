package io.swarm4j.internal.faults;

import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import java.nio.ByteBuffer;

/**
 * An IPv4 packet. This class reads the headers, and builds the segments that reset a connection.
 */
final class Packet {
  private static final int IP_HEADER = 20;
  private static final int TCP_HEADER = 20;
  private static final int PROTOCOL = 9;
  private static final int SOURCE = 12;
  private static final int DESTINATION = 16;
  private static final int TCP = 6;
  private static final int FIN = 0x01;
  private static final int SYN = 0x02;
  private static final int RST = 0x04;
  private static final int ACK = 0x10;

  private final ByteBuffer bytes;

  /** Identifies a TCP segment, so that a retransmission can be recognized. */
  record Segment(int ports, int sequence, int length, int flags) {}

  Packet(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  byte[] bytes() {
    return bytes.array();
  }

  boolean isIpv4() {
    return bytes.capacity() >= IP_HEADER && (bytes.get(0) & 0xf0) == 0x40;
  }

  Ip destination() {
    return Ip.v4(
        unsigned(DESTINATION),
        unsigned(DESTINATION + 1),
        unsigned(DESTINATION + 2),
        unsigned(DESTINATION + 3));
  }

  /** Returns whether the packet is a TCP segment with a complete header. */
  boolean isTcp() {
    boolean firstFragment = (bytes.getShort(6) & 0x1fff) == 0;
    return unsigned(PROTOCOL) == TCP && firstFragment && bytes.capacity() >= tcp() + TCP_HEADER;
  }

  boolean isReset() {
    return (flags() & RST) != 0;
  }

  /** Returns whether this TCP segment only acknowledges data of the opposite direction. */
  boolean isBareAck() {
    return (flags() & (FIN | SYN | RST)) == 0 && payloadLength() == 0;
  }

  Segment segment() {
    return new Segment(bytes.getInt(tcp()), bytes.getInt(tcp() + 4), payloadLength(), flags());
  }

  /** Returns the reset with which a host without this connection answers this TCP segment. */
  byte[] reset() {
    int ports = Integer.rotateLeft(bytes.getInt(tcp()), 16);
    int from = bytes.getInt(DESTINATION);
    int to = bytes.getInt(SOURCE);
    if ((flags() & ACK) != 0) {
      return build(from, to, ports, bytes.getInt(tcp() + 8), 0, RST);
    }
    int length = payloadLength() + Integer.bitCount(flags() & (SYN | FIN));
    return build(from, to, ports, 0, bytes.getInt(tcp() + 4) + length, RST | ACK);
  }

  /** Returns a reset that travels in the direction of this TCP segment, and in its place. */
  byte[] asReset() {
    return build(
        bytes.getInt(SOURCE),
        bytes.getInt(DESTINATION),
        bytes.getInt(tcp()),
        bytes.getInt(tcp() + 4),
        0,
        RST);
  }

  /**
   * Returns a SYN from the remote end of an open connection. The local end answers it with an
   * acknowledgment (RFC 5961), which reveals the sequence number that a {@link #reset} must have.
   */
  static byte[] challenge(Connection open) {
    return build(
        ByteBuffer.wrap(open.remote().getAddress().getAddress()).getInt(),
        ByteBuffer.wrap(open.local().getAddress().getAddress()).getInt(),
        open.remote().getPort() << 16 | open.local().getPort(),
        0,
        0,
        SYN);
  }

  private static byte[] build(int from, int to, int ports, int sequence, int ack, int flags) {
    ByteBuffer packet = ByteBuffer.allocate(IP_HEADER + TCP_HEADER);
    packet.put((byte) 0x45).put((byte) 0).putShort((short) packet.capacity()).putInt(0);
    packet.put((byte) 64).put((byte) TCP).putShort((short) 0).putInt(from).putInt(to);
    packet.putInt(ports).putInt(sequence).putInt(ack).put((byte) 0x50).put((byte) flags);
    packet.putShort(10, checksum(packet, 0, IP_HEADER, 0));
    // The checksum of TCP also covers the addresses, the protocol and the length of the segment.
    packet.putShort(IP_HEADER + 16, checksum(packet, SOURCE, packet.capacity(), TCP + TCP_HEADER));
    return packet.array();
  }

  private static short checksum(ByteBuffer packet, int start, int end, int initial) {
    int sum = initial;
    for (int i = start; i < end; i += 2) {
      sum += packet.getChar(i);
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (short) ~sum;
  }

  /** Returns the offset of the TCP header. */
  private int tcp() {
    return (bytes.get(0) & 0x0f) * 4;
  }

  private int flags() {
    return unsigned(tcp() + 13);
  }

  private int payloadLength() {
    return bytes.capacity() - tcp() - (unsigned(tcp() + 12) >> 4) * 4;
  }

  private int unsigned(int offset) {
    return bytes.get(offset) & 0xff;
  }
}
