package io.swarm4j.internal.faults;

import io.swarm4j.internal.runtime.PacketFaults.Namespace;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * Carries the diverted packets from one container to another, or between a container and the
 * application, subject to injected faults. Must be used only on the relay loop.
 *
 * <p>The faults act as they do in a {@link StreamRelay}. A partition drops datagrams, but holds TCP
 * segments until it ends, so that a connection resumes without waiting for a retransmission. A
 * one-way cut lets bare acknowledgments pass, so that the other direction keeps working.
 */
final class PacketLine implements RelayLoop.Relay {
  private static final int MAX_ACKS = 4096;

  private final RelayLoop loop;
  private final Rules rules;
  private final End from;
  private final End to;
  private final TransitBuffer segments;
  private final TransitBuffer datagrams;
  private final ArrayDeque<Ack> acks = new ArrayDeque<>();

  /** The buffered segments. Their retransmissions are dropped, as they would only use bandwidth. */
  private final Set<Packet.Segment> buffered = new HashSet<>();

  /** A peer, and the network namespace that receives the packets for that peer. */
  record End(Peer peer, Namespace namespace) {
    /** Returns the application, whose packets pass through this container's namespace too. */
    End application() {
      return new End(Peer.ofApplication(""), namespace);
    }
  }

  private record Ack(Packet packet, Instant sent) {}

  PacketLine(RelayLoop loop, Rules rules, End from, End to) {
    this.loop = loop;
    this.rules = rules;
    this.from = from;
    this.to = to;
    this.segments = new TransitBuffer(loop, rules, false);
    this.datagrams = new TransitBuffer(loop, rules, false);
  }

  void offer(Packet packet) {
    if (!packet.isTcp()) {
      if (!datagrams.isFull()) {
        datagrams.add(ByteBuffer.wrap(packet.bytes()));
      }
    } else if (rules.resets(from.peer(), to.peer())) {
      if (!packet.isReset()) {
        if (!to.peer().isTask()) {
          // The application has no helper that could challenge its idle connections.
          to.namespace().deliver(packet.asReset());
        }
        from.namespace().deliver(packet.reset());
      }
    } else if (packet.isBareAck()) {
      if (acks.size() < MAX_ACKS) {
        acks.add(new Ack(packet, loop.now()));
      }
    } else if (!segments.isFull() && buffered.add(packet.segment())) {
      segments.add(ByteBuffer.wrap(packet.bytes()));
    }
    loop.advance(this);
  }

  @Override
  @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps exactly one packet.
  public void advance() {
    Peer sender = from.peer();
    Peer receiver = to.peer();
    if (!acks.isEmpty() && !rules.passes(sender, receiver) && !rules.passes(receiver, sender)) {
      acks.clear();
    }
    while (!acks.isEmpty()
        && loop.isDue(acks.element().sent().plus(rules.latency(sender, receiver)))) {
      to.namespace().deliver(acks.remove().packet().bytes());
    }
    ByteBuffer due;
    while ((due = segments.due(sender, receiver, true)) != null) {
      buffered.remove(new Packet(due.array()).segment());
      to.namespace().deliver(due.array());
      segments.delivered();
    }
    if (!datagrams.isEmpty() && !rules.passes(sender, receiver)) {
      datagrams.clear();
    }
    while ((due = datagrams.due(sender, receiver, true)) != null) {
      to.namespace().deliver(due.array());
      datagrams.delivered();
    }
  }

  @Override
  public void close() {
    loop.remove(this);
  }
}
