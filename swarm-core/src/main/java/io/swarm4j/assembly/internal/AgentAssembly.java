package io.swarm4j.assembly.internal;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * Assembles the agent of a node from the runtime that runs its tasks and its connection to the
 * leader. Embedded swarms, node processes and the simulator all create their agents with this
 * immutable record, so they run the same agent logic.
 *
 * @param id the id of the agent's node
 * @param address the address at which the node's tasks are reachable
 * @param description adds the node's own details, such as its host name and labels, to the
 *     description that the runtime provides
 */
public record AgentAssembly(
    NodeId id, String address, Runtime runtime, UnaryOperator<NodeDescription> description) {
  /**
   * Creates the agent, but does not start it.
   *
   * @param watchdog a second loop that stops a task when the node's lease to run that task expires.
   *     This works even while {@code loop} is blocked
   */
  public Agent agent(
      Loop loop, Loop watchdog, Chance chance, Managers managers, NameResolver names) {
    Agent agent =
        new Agent(
            id,
            address,
            new RuntimeWithRecords(
                new DescribedRuntime(description, runtime), RuntimeWithRecords.recordsOf(runtime)),
            loop,
            chance,
            managers,
            names);
    agent.watchLeaseOn(watchdog);
    return agent;
  }

  /** Creates the initial record of a node whose agent has not registered yet. */
  public static Node newNode(
      NodeId id,
      String hostname,
      NodeSpec spec,
      String address,
      Instant now,
      ManagerStatus asManager) {
    return new Node(
        id,
        Meta.NEW,
        spec,
        NodeDescription.UNKNOWN.withHostname(hostname),
        new NodeStatus(NodeState.UNKNOWN, "not seen yet", address, now),
        spec.role(),
        spec.role() == NodeRole.MANAGER ? asManager : null);
  }
}
