package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts tasks to the Engine API's {@code Task}. An instance serves one response, and serializes
 * the specs and networks that tasks share only once. This class is not thread-safe.
 */
public final class TaskJson {
  private static final int MAX_REMEMBERED_CHARS = 256 << 10;

  private final View view;
  private int room = MAX_REMEMBERED_CHARS;
  private final Map<SpecKey, RawValue> specs = new HashMap<>();
  private final Map<NetworkId, RawValue> networks = new HashMap<>();

  /** Creates a converter for the tasks of a view. */
  public TaskJson(View view) {
    this.view = view;
  }

  /**
   * Converts a task to JSON. The {@code Err} field also describes any move of the task to another
   * node.
   */
  public ObjectNode write(Task task) {
    return write(task, Relocation.remark(view, task));
  }

  ObjectNode write(Task task, String remark) {
    ObjectNode node = Json.stored(task.id(), task.meta());
    node.putObject("Labels");
    SpecKey key = new SpecKey(task.serviceId(), task.specVersion());
    RawValue known = specs.get(key);
    node.putRawValue("Spec", known != null ? known : remember(specs, key, spec(view.specOf(task))));
    node.put("ServiceID", task.serviceId().toString());
    if (task.slot() instanceof SlotKey.Numbered slot) {
      node.put("Slot", slot.number());
    }
    if (task.nodeId() != null) {
      node.put("NodeID", task.nodeId().toString());
    }
    node.set("Status", status(task, remark));
    node.put("DesiredState", task.desiredState().text());
    if (!task.attachments().isEmpty()) {
      ArrayNode attachments = node.putArray("NetworksAttachments");
      TaskAttachment.of(task, view).forEach(place -> attachments.add(attachment(place)));
    }
    if (!task.assigned().isEmpty()) {
      node.set("GenericResources", ResourcesJson.generic(task.assigned()));
    }
    Service service = view.service(task.serviceId());
    if (service != null && service.spec().mode().isJob()) {
      node.putObject("JobIteration").put("Index", task.iteration());
    }
    return node.putNull("Volumes");
  }

  private ObjectNode status(Task task, String remark) {
    TaskStatus status = task.status();
    ObjectNode node =
        Json.object()
            .put("Timestamp", Json.time(status.at()))
            .put("State", status.state().text())
            .put("Message", status.message());
    Json.putText(node, "Err", remark);
    TaskStatus.ContainerStatus container = status.container();
    if (container != null) {
      Integer exit = container.exitCode();
      node.putObject("ContainerStatus")
          .put("ContainerID", Digests.containerId(task))
          .put("PID", container.pid())
          .put("ExitCode", exit == null ? 0 : exit);
    }
    ObjectNode ports = node.putObject("PortStatus");
    if (task.state() == io.swarm4j.model.TaskState.RUNNING) {
      List<PortSpec> published = HostPorts.of(task, view);
      if (!published.isEmpty()) {
        ports.set("Ports", Json.list(published, EndpointJson::write));
      }
    }
    return node;
  }

  private ObjectNode spec(ServiceSpec service) {
    return OmittedFields.removeFromTask(TaskSpecJson.write(service.task(), false, view), service);
  }

  private ObjectNode attachment(TaskAttachment place) {
    ObjectNode node = Json.object();
    Network network = place.network();
    if (network != null) {
      RawValue known = networks.get(network.id());
      node.putRawValue(
          "Network",
          known != null ? known : remember(networks, network.id(), NetworkJson.attached(network)));
    }
    ArrayNode addresses = node.putArray("Addresses");
    place.addresses().forEach(address -> addresses.add(address.toString()));
    return node;
  }

  private <K> RawValue remember(Map<K, RawValue> texts, K key, ObjectNode tree) {
    RawValue text = Json.finished(tree);
    int length = ((SerializableString) text.rawValue()).charLength();
    // Clears the cache of serialized specs and networks when it is full. This causes few extra
    // misses, because tasks that share a spec are usually serialized one after another.
    if (length > room) {
      specs.clear();
      networks.clear();
      room = MAX_REMEMBERED_CHARS;
    }
    if (length <= room) {
      room -= length;
      texts.put(key, text);
    }
    return text;
  }

  private record SpecKey(ServiceId service, long version) {}
}
