package io.swarm4j.internal.faults;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * A connection from an agent to a manager that is subject to injected network faults. It behaves
 * like TCP: messages keep their order, and they are queued until a handshake is possible and while
 * their direction is blocked.
 *
 * <p>Thread-safe. The connection's state is accessed only on the fault injection loop.
 */
final class AgentLink implements Managers.Link {
  private final Rules rules;
  private final Loop loop;
  private final Line up;
  private final Line down;
  private final Managers.Link link;
  private final Runnable onBreak;
  private final Runnable watcher;
  private boolean established;
  private boolean over;

  private record Message(Instant sent, Runnable delivery) {}

  private AgentLink(
      Rules rules,
      Loop loop,
      Peer node,
      Peer manager,
      Managers managers,
      Consumer<ToNode> receiver,
      Runnable onBreak) {
    this.rules = rules;
    this.loop = loop;
    this.up = new Line(node, manager);
    this.down = new Line(manager, node);
    this.onBreak = onBreak;
    this.watcher =
        () -> {
          // Checks immediately whether an injected fault resets this connection. The fault may
          // already have ended when the event loop handles the change.
          boolean reset = rules.resets(node, manager);
          loop.execute(() -> rulesChanged(reset));
        };
    this.link =
        managers.connect(
            message -> down.send(() -> receiver.accept(message)), () -> down.send(onBreak));
  }

  /**
   * Connects a node to a manager through {@link Managers#connect}, and applies the injected faults
   * to the connection.
   *
   * @throws UnavailableException if an active fault resets connections between the two nodes
   */
  static AgentLink open(
      Rules rules,
      Loop loop,
      String node,
      String manager,
      Managers managers,
      Consumer<ToNode> receiver,
      Runnable onBreak) {
    if (rules.resets(Peer.ofNode(node), Peer.ofNode(manager))) {
      throw new UnavailableException("the connection of " + node + " to " + manager + " was reset");
    }
    AgentLink opened =
        new AgentLink(
            rules, loop, Peer.ofNode(node), Peer.ofNode(manager), managers, receiver, onBreak);
    rules.watch(opened.watcher);
    return opened;
  }

  private void rulesChanged(boolean reset) {
    if (reset && !over) {
      end();
      onBreak.run();
    }
    up.deliver();
    down.deliver();
  }

  private void end() {
    over = true;
    rules.unwatch(watcher);
    link.close();
  }

  @Override
  public void send(ToManager message) {
    up.send(() -> link.send(message));
  }

  @Override
  public void close() {
    loop.execute(() -> {
      if (established) {
        up.send(this::end);
      } else if (!over) {
        // Closes the link at once without notifying the manager, because the handshake with the
        // manager has not succeeded.
        end();
      }
    });
  }

  /** One direction of the connection, with the messages that wait to be delivered. */
  private final class Line {
    private final Peer from;
    private final Peer to;
    private final ArrayDeque<Message> queue = new ArrayDeque<>();
    private Timer timer = Timer.NONE;

    Line(Peer from, Peer to) {
      this.from = from;
      this.to = to;
    }

    void send(Runnable delivery) {
      loop.execute(() -> {
        queue.add(new Message(loop.now(), delivery));
        deliver();
      });
    }

    void deliver() {
      timer.cancel();
      established |= rules.connects(from, to);
      while (established && !over && !queue.isEmpty() && rules.passes(from, to)) {
        Duration wait =
            rules.latency(from, to).minus(Duration.between(queue.element().sent(), loop.now()));
        if (wait.compareTo(Duration.ZERO) > 0) {
          timer = loop.schedule(wait, this::deliver);
          return;
        }
        queue.remove().delivery().run();
      }
    }
  }
}
