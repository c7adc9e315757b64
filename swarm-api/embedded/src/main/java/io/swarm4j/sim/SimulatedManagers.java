package io.swarm4j.sim;

import io.swarm4j.agent.internal.ReplicatedLink;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.dispatcher.internal.Dispatcher;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a machine's agent to the leader over the simulated network.
 *
 * <p>The record itself has no mutable state. Each connection owns a channel in each direction and a
 * session at the leader's dispatcher. All connections run on the simulation's single thread.
 *
 * <p>The simulation does not test redirection to the leader, because the leader is looked up
 * directly. It does not test serialization either, because messages are passed as objects.
 *
 * @param connected returns whether this agent is still the machine's current agent, and has not
 *     been replaced by a new agent process
 * @param wire observes each message that arrives at the machine, just before the agent receives it
 */
record SimulatedManagers(
    SimulatedCluster cluster,
    SimulatedMachine machine,
    BooleanSupplier connected,
    BiConsumer<SimulatedMachine, ToNode> wire)
    implements Managers {

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    SimulatedMachine leader = cluster.leaderFor(machine);
    if (leader == null || leader.manager == null || !connected.getAsBoolean()) {
      throw new UnavailableException("no manager in reach of " + machine.name + " leads");
    }
    Link link = new Connection(leader, leader.manager, receiver, closed);
    machine.link = link;
    return link;
  }

  private final class Connection implements ReplicatedLink {
    private final SimulatedMachine peerMachine;
    private final Manager manager;
    private final SimulatedNetwork.Channel up;
    private final SimulatedNetwork.Channel down;
    private final Runnable closed;
    private Dispatcher.@Nullable Peer peer;
    private boolean hungUp;

    Connection(
        SimulatedMachine peerMachine, Manager manager, Consumer<ToNode> receiver, Runnable closed) {
      this.peerMachine = peerMachine;
      this.manager = manager;
      this.closed = closed;
      this.up = cluster.network().channel(machine.name, peerMachine.name);
      this.down = cluster.network().channel(peerMachine.name, machine.name);
      // Capture the id, because a machine that loses its disk returns as a different node.
      NodeId node = machine.id;
      this.peer =
          manager
              .dispatcher()
              .accept(message ->
                  down.send(() -> {
                    if (!hungUp && connected.getAsBoolean() && machine.id.equals(node)) {
                      wire.accept(machine, message);
                      receiver.accept(message);
                    }
                  }));
    }

    @Override
    public void send(ToManager original) {
      ToManager message = cluster.options().parts().message(machine.name, original);
      if (connected.getAsBoolean()) {
        up.send(() -> arrive(message));
      }
    }

    @Override
    public boolean hasOtherManagers() {
      return cluster.managerCount() > 1;
    }

    private void arrive(ToManager message) {
      Dispatcher.Peer open = peer;
      if (open != null && peerMachine.manager == manager) {
        open.hear(message);
      } else if (peerMachine.isUp()) {
        // Resets the connection, as the manager's machine would do after the manager has stopped or
        // restarted.
        down.send(this::reset);
      }
    }

    private void reset() {
      if (!hungUp) {
        hungUp = true;
        closed.run();
      }
    }

    @Override
    public void close() {
      hungUp = true;
      up.send(() -> {
        Dispatcher.Peer open = peer;
        peer = null;
        if (open != null) {
          open.closed();
        }
      });
    }
  }
}
