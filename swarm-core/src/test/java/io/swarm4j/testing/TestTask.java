package io.swarm4j.testing;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the {@link TaskContext} that an agent would pass to a runtime. */
public final class TestTask {
  private final Ids ids = new Ids(Chance.unpredictable());
  private final ContainerSpec container;
  private final Map<String, String> env;
  private final List<TaskFile> files = new ArrayList<>();
  private final List<Attachment> attachments = new ArrayList<>();
  private String hostname = "tester";
  private int slot = 1;
  private NameResolver names = NameResolver.NONE;
  private ResourceRequirements resources = ResourceRequirements.NONE;
  private Map<String, String> labels = Map.of();
  private EndpointSpec endpoint = EndpointSpec.NONE;
  private List<GenericResource> assigned = List.of();
  private final List<NetworkAttachmentSpec> networks = new ArrayList<>();

  private TaskSpec.LogDriver log;
  private DisconnectPolicy disconnect;

  private TestTask(ContainerSpec container) {
    this.container = container;
    this.env = new TreeMap<>(container.env());
  }

  /** Starts building a task that runs {@code container}. */
  public static TestTask of(ContainerSpec container) {
    return new TestTask(container);
  }

  /** Adds an environment variable. */
  public TestTask env(String name, String value) {
    env.put(name, value);
    return this;
  }

  /** Adds a secret. */
  public TestTask secret(FileTarget target, Payload content) {
    files.add(new TaskFile(TaskFile.Kind.SECRET, target, content));
    return this;
  }

  /** Adds a config. */
  public TestTask config(FileTarget target, Payload content) {
    files.add(new TaskFile(TaskFile.Kind.CONFIG, target, content));
    return this;
  }

  /** Adds a version of a secret or config whose later versions do not affect the running task. */
  public TestTask file(PayloadVersion version, Payload content) {
    files.add(
        new TaskFile(
            version.secret() ? TaskFile.Kind.SECRET : TaskFile.Kind.CONFIG,
            FileTarget.of(version.name()),
            content,
            false,
            version,
            ChangePolicy.NONE));
    return this;
  }

  /** Gives the task an address on a new network. */
  public TestTask address(String ip) {
    return address(ids.network(), ip);
  }

  /** Gives the task an address on the given network. */
  public TestTask address(NetworkId network, String ip) {
    attachments.add(new Attachment(network, Ip.parse(ip), List.of()));
    return this;
  }

  /** Sets the host name. The default is {@code tester}. */
  public TestTask hostname(String name) {
    hostname = name;
    return this;
  }

  /** Sets the slot number. The default is 1. */
  public TestTask slot(int number) {
    slot = number;
    return this;
  }

  /** Sets the resolver for the task's name lookups. By default, no name resolves. */
  public TestTask names(NameResolver resolver) {
    names = resolver;
    return this;
  }

  /** Sets the resource requirements. By default, there are none. */
  public TestTask resources(ResourceRequirements limits) {
    resources = limits;
    return this;
  }

  /** Assigns generic resources of the node to the task. */
  public TestTask assigned(GenericResource... units) {
    assigned = List.of(units);
    return this;
  }

  /**
   * Attaches the task to a network by name. Unless the network exists on every node, the task also
   * needs an {@link #address}.
   */
  public TestTask on(String network) {
    networks.add(NetworkAttachmentSpec.of(network));
    return this;
  }

  /** Sets the published ports. By default, there are none. */
  public TestTask publish(PortSpec... ports) {
    endpoint = EndpointSpec.publish(ports);
    return this;
  }

  /** Sets the labels of the task's service. */
  public TestTask labels(Map<String, String> ofService) {
    labels = ofService;
    return this;
  }

  /** Sets the log driver. */
  public TestTask log(TaskSpec.LogDriver driver) {
    log = driver;
    return this;
  }

  /** Makes the task's service fenced. */
  public TestTask fenced() {
    disconnect = new DisconnectPolicy.Fence(Duration.ZERO);
    return this;
  }

  /** Builds the task. */
  public TaskContext context() {
    Task task =
        TaskBuilder.builder()
            .id(ids.task())
            .serviceId(ids.service())
            .specVersion(1)
            .slot(new SlotKey.Numbered(slot))
            .nodeId(ids.node())
            .desiredState(TaskState.RUNNING)
            .status(TaskStatus.of(TaskState.ASSIGNED, Instant.EPOCH, "assigned"))
            .attachments(attachments)
            .assigned(assigned)
            .build();
    ServiceSpec service =
        ServiceSpec.builder()
            .name("test")
            .labels(labels)
            .endpoint(endpoint)
            .disconnect(disconnect)
            .task(
                TaskSpec.builder()
                    .container(container)
                    .resources(resources)
                    .networks(networks)
                    .logDriver(log)
                    .build())
            .build();
    return new TaskContext(
        task,
        service,
        "test." + slot,
        env,
        hostname,
        List.copyOf(files),
        names,
        "127.0.0.1",
        null,
        false,
        List.of());
  }
}
