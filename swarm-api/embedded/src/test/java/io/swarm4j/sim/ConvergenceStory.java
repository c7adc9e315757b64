package io.swarm4j.sim;

import io.swarm4j.agent.internal.Agent;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Generates the steps of the {@code convergence} simulation scenario, which checks that a service
 * is not reported as converged too early. To provoke that error, the scenario uses services that
 * start slowly, crash repeatedly or have fixed addresses. It also shuts down, halts and restarts
 * worker nodes. The network and the managers never fail, so every status report from a node
 * arrives.
 */
final class ConvergenceStory extends Story {
  static final String CLOSED = "the tasks of a node that was shut down are known to have ended";
  static final String CRASHES = "a release that crashes again and again has not converged";

  private static final List<String> NODES = List.of("w1", "w2", "w3", "w4", "w5");
  private static final int STEPS = 30;

  ConvergenceStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  /**
   * Registers the simulated image "crashing", whose tasks fail after eight seconds. That is later
   * than the period during which a rolling update monitors new tasks for failures.
   */
  static SimulationOptions.Builder images(SimulationOptions.Builder swarm) {
    return swarm.image("crashing", SimulatedImage.exits(Duration.ofSeconds(8), 1));
  }

  void write() {
    plan.at(at, "create network", ConvergenceStory::network);
    create(spec("shop", "late:1").withReplicas(3).withEndpoint(Scenarios.published(8080)));
    create(
        on(any(NODES))
            .apply(spec("edge", "late:1"))
            .withMode(new ServiceMode.Global())
            .withEndpoint(Scenarios.published(8081)));
    create(on("nowhere").apply(spec("homeless", "web:1")));
    ServiceSpec db = spec("db", "web:1");
    create(
        db.withTask(
            db.task()
                .withNetworks(
                    List.of(
                        new NetworkAttachmentSpec("fixed", List.of(), Ip.parse("192.168.7.7"))))));
    ServiceSpec flaky = spec("flaky", "crashing:1");
    create(
        flaky.withTask(
            flaky
                .task()
                .withRestart(RestartPolicy.builder().backoff(RestartPolicy.Backoff.OFF).build())));
    for (int i = 0; i < STEPS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(15)));
      step(i + 2);
      plan.at(at, "ask whether flaky has converged", ConvergenceStory::askForFlaky);
    }
  }

  private void step(int number) {
    String node = any(NODES);
    Duration later = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(30)));
    switch (chance.nextInt(11)) {
      case 0, 1 ->
          update(any(List.of("shop", "edge")), "release", Scenarios.image("late:" + number));
      case 2 -> update(any(List.of("db", "homeless")), "release", Scenarios.image("web:" + number));
      case 3 -> update("edge", "move to " + node, on(node));
      case 4 -> {
        int replicas = chance.nextInt(5);
        update("shop", "scale to " + replicas, spec -> spec.withReplicas(replicas));
      }
      case 5 -> {
        String name = any(List.of("shop", "edge", "db"));
        plan.at(at, "roll " + name + " back", c -> Users.rollback(c, name));
      }
      case 6 -> {
        Availability wanted = any(List.of(Availability.PAUSE, Availability.DRAIN));
        Scenarios.availability(plan, at, node, wanted);
        Scenarios.availability(plan, later, node, Availability.ACTIVE);
      }
      case 7 -> plan.during(at, later, InjectedFault.powerOff(node));
      case 8 ->
          plan.during(
              at,
              later,
              InjectedFault.of(node + " is halted", c -> c.halt(node), c -> c.powerOn(node)));
      default ->
          plan.during(
              at,
              later,
              InjectedFault.of(
                  node + " is shut down", c -> shutDown(c, node), c -> c.powerOn(node)));
    }
  }

  private static void shutDown(SimulatedCluster cluster, String name) {
    SimulatedMachine machine = cluster.machine(name);
    Agent agent = machine.agent;
    List<Task> running =
        cluster.view().tasksOn(machine.id).stream()
            .filter(
                task -> agent != null && agent.hasSession() && machine.runtime.isRunning(task.id()))
            .toList();
    cluster.power().shutDown(machine, () -> running.forEach(task -> mustHaveEnded(cluster, task)));
  }

  private static void mustHaveEnded(SimulatedCluster cluster, Task task) {
    Task now = cluster.view().task(task.id());
    if (now != null && !now.state().isTerminal()) {
      cluster.supervision().failNow(CLOSED, "task " + task.id() + " is " + now.state());
    }
  }

  private static void askForFlaky(SimulatedCluster cluster) {
    View view = cluster.view();
    Service flaky = view.serviceNamed("flaky");
    if (flaky == null
        || !cluster.options().parts().isConverged(view, flaky, cluster.time().now())) {
      return;
    }
    List<Task> tasks = view.tasksIn(flaky.id(), new SlotKey.Numbered(1));
    tasks.sort(Comparator.comparingLong(Task::generation).reversed());
    if (tasks.size() > 2
        && tasks.subList(1, 3).stream().allMatch(TaskEnds::isOwnFailure)
        && NODES.stream()
            .anyMatch(node -> cluster.runtime(node).isRunning(tasks.getFirst().id()))) {
      cluster.supervision().failNow(CRASHES, "service flaky has converged after two crashes");
    }
  }

  private static void network(SimulatedCluster cluster) {
    NetworkSpec spec =
        NetworkSpec.overlay("fixed").withPools(List.of(NetworkSpec.IpPool.of("192.168.7.0/24")));
    cluster.submit(tx -> tx.put(Network.create(cluster.ids().network(), spec)));
  }

  private ServiceSpec spec(String name, String image) {
    UpdatePolicy policy =
        UpdatePolicy.builder()
            .parallelism(chance.nextInt(3))
            .order(any(List.of(UpdateOrder.values())))
            .failureAction(any(List.of(FailureAction.values())))
            .build();
    ServiceSpec spec = ServiceSpec.of(name, image).withUpdate(policy).withRollback(policy);
    return image.startsWith("late:") ? spec.withEnv(SimulatedImage.LISTEN_DELAY, "PT6S") : spec;
  }

  private static UnaryOperator<ServiceSpec> on(String node) {
    return spec ->
        spec.withTask(spec.task().withPlacement(Placement.constrained("node.hostname==" + node)));
  }
}
