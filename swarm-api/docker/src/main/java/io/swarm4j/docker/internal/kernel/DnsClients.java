package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.dns.AddressHolders.Holder;
import io.swarm4j.network.internal.dns.Askers;
import io.swarm4j.network.internal.kernel.KernelNode;
import io.swarm4j.store.View;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the node's DNS server information about the containers that query it. This class is used
 * with the kernel data plane.
 */
record DnsClients(NodeId node, Supplier<View> states, KernelNode kernel) implements Askers {

  @Override
  public boolean hasOwnServers(Holder asker) {
    View view = states.get();
    Task task = task(view, asker);
    Service service = task == null ? null : view.service(task.serviceId());
    ServiceSpec spec = task == null || service == null ? null : service.specAt(task.specVersion());
    DnsConfig dns = spec == null ? null : spec.task().container().dns();
    return dns != null && !dns.nameservers().isEmpty();
  }

  /**
   * Returns a stage that completes once the querying task can reach the virtual IPs of services.
   * DNS answers wait for this stage.
   *
   * <p>The engine starts a container's program as soon as its network namespace exists, and the
   * data plane can configure the namespace only afterwards. Delaying the DNS answer keeps the
   * program from connecting to a service too early.
   */
  @Override
  public CompletionStage<?> ready(Holder asker) {
    Task task = task(states.get(), asker);
    return task != null && node.equals(task.nodeId())
        ? kernel.connected(task.id())
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public @Nullable Outlook outlook(Holder asker) {
    return asker.id() instanceof TaskId id ? kernel.outlook(id) : null;
  }

  private static @Nullable Task task(View view, Holder asker) {
    return asker.id() instanceof TaskId id ? view.task(id) : null;
  }
}
