package io.swarm4j.sim;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The registry of the machines of a simulated swarm. It finds a machine by name or by node id, and
 * lists machines in the order in which they were added.
 */
final class MachineRegistry {
  private final VirtualTime time;
  private final SimulationOptions options;
  private final BiConsumer<String, SimulatedContainer> starts;
  private final Map<String, SimulatedMachine> byName = new LinkedHashMap<>();
  private final Map<NodeId, SimulatedMachine> byId = new LinkedHashMap<>();
  private int addresses;

  /**
   * Creates an empty registry.
   *
   * @param starts is called with the machine's name whenever a task starts on a machine
   */
  MachineRegistry(
      VirtualTime time, SimulationOptions options, BiConsumer<String, SimulatedContainer> starts) {
    this.time = time;
    this.options = options;
    this.starts = starts;
  }

  SimulatedMachine add(String name, NodeRole role) {
    if (has(name)) {
      throw new IllegalArgumentException(
          "a machine named " + name + " already exists; choose another name");
    }
    addresses++;
    String address = "10.254." + (addresses >> 8) + "." + (addresses & 0xff);
    Loop hardware = time.newLoop(name);
    SimulatedMachine machine =
        new SimulatedMachine(name, role, address, hardware, newRuntime(name, hardware));
    byName.put(name, machine);
    return machine;
  }

  /** Creates a runtime without tasks for the named machine. */
  SimulatedRuntime newRuntime(String name, Loop hardware) {
    SimulatedRuntime runtime = new SimulatedRuntime(hardware, time.newChance(), options.images());
    runtime.describeAs(
        runtime.describe().withHostname(name).withResources(options.nodeResources()));
    runtime.onStart(task -> starts.accept(name, task));
    return runtime;
  }

  /** Assigns a node id to a machine, replacing any previous one. */
  void identify(SimulatedMachine machine, NodeId id) {
    byId.values().remove(machine);
    machine.id = id;
    byId.put(id, machine);
  }

  void remove(SimulatedMachine machine) {
    byName.remove(machine.name, machine);
    byId.remove(machine.id);
  }

  boolean has(String name) {
    return byName.containsKey(name);
  }

  boolean isUp(String name) {
    SimulatedMachine machine = byName.get(name);
    return machine != null && machine.isUp();
  }

  /**
   * Returns the machine with the given name.
   *
   * @throws NotFoundException if there is no such machine
   */
  SimulatedMachine named(String name) {
    SimulatedMachine machine = byName.get(name);
    if (machine == null) {
      throw new NotFoundException("there is no machine " + name + "; there are " + byName.keySet());
    }
    return machine;
  }

  /** Returns the machine that has the given node id, or null if it was removed. */
  @Nullable SimulatedMachine of(NodeId node) {
    return byId.get(node);
  }

  /** Returns the machines that already have a node id. */
  Collection<SimulatedMachine> members() {
    return List.copyOf(byId.values());
  }

  /** Returns a copy of the list of all machines. */
  Collection<SimulatedMachine> all() {
    return List.copyOf(byName.values());
  }
}
