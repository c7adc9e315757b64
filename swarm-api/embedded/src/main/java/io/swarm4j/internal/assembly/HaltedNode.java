package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.SilentPort;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the sockets of a halted node open but unresponsive, so that clients time out as they would
 * after a power failure.
 *
 * <p>A task's sockets stay open until its address can be reassigned. The published ports stay open
 * until the node is marked as down. This class is thread-safe.
 */
final class HaltedNode implements AutoCloseable {
  private final NodeId node;
  private final Map<TaskId, AutoCloseable> tasks;
  private final List<SilentPort> published = new ArrayList<>();
  private boolean closed;

  HaltedNode(NodeId node, Map<TaskId, AutoCloseable> tasks) {
    this.node = node;
    this.tasks = new LinkedHashMap<>(tasks);
  }

  /**
   * Opens unresponsive sockets on the published TCP ports at the node's address, after the data
   * plane has closed those ports.
   */
  synchronized void occupyPublishedPorts(View view, String address) {
    if (!closed) {
      view.services().stream()
          .flatMap(service -> service.endpoint().ports().stream())
          .filter(port -> port.protocol() == PortSpec.Protocol.TCP && port.published() > 0)
          .map(port -> new InetSocketAddress(Ip.parse(address).toInetAddress(), port.published()))
          .forEach(port -> published.add(new SilentPort(port)));
    }
  }

  /**
   * Closes the sockets of a halted node that are no longer needed, and returns whether all its
   * sockets are now closed. The published ports are closed when the node is marked as down. A
   * task's sockets are closed when the task has terminated or lost its addresses.
   */
  synchronized boolean release(View view) {
    Node known = view.node(node);
    if (known == null || known.status().state() == Node.NodeState.DOWN) {
      closePublishedPorts();
    }
    for (TaskId id : List.copyOf(tasks.keySet())) {
      Task task = view.task(id);
      if (task == null || task.state().isTerminal() || task.attachments().isEmpty()) {
        Closeables.quietly(tasks.remove(id));
      }
    }
    return tasks.isEmpty() && published.isEmpty();
  }

  private void closePublishedPorts() {
    published.forEach(Closeables::quietly);
    published.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    closePublishedPorts();
    tasks.values().forEach(Closeables::quietly);
    tasks.clear();
  }
}
