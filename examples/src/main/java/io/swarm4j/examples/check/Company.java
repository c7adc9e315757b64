package io.swarm4j.examples.check;

import static io.swarm4j.examples.check.Checklist.expect;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.examples.apps.HttpGet;
import io.swarm4j.examples.apps.Reply;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Sends requests to the quickstart's "company" stack and inspects its services. The stack has two
 * tiers, in which the service "balance" calls the service "customer".
 */
final class Company {
  /**
   * The time after which a step counts as stuck. A rolling update starts and stops five containers
   * while the clients keep the CPUs busy, which can take more than ten seconds on a shared machine.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final Pattern TASK = Pattern.compile("\"(?:task|servedBy)\":\"([^\"]+)\"");

  private final Swarm swarm;
  private final String stack;

  Company(Swarm swarm, String stack) {
    this.swarm = swarm;
    this.stack = stack;
  }

  String balance() {
    return stack + "_balance";
  }

  String customer() {
    return stack + "_customer";
  }

  /**
   * Returns the socket address at which a node publishes the port of the service named "balance".
   */
  InetSocketAddress at(String nodeAddress) {
    return new InetSocketAddress(nodeAddress, publishedPort());
  }

  int publishedPort() {
    return swarm.services().get(balance()).endpoint().ports().get(0).published();
  }

  /**
   * Returns the socket addresses at which the example service "balance" is published, one for each
   * running node.
   */
  List<InetSocketAddress> everywhere() {
    return swarm.nodeAddresses().values().stream().map(this::at).toList();
  }

  /**
   * Sends a GET request and returns the response body. Fails the current check unless the status is
   * 2xx.
   */
  String get(InetSocketAddress server, String path) throws IOException {
    Reply reply = HttpGet.of(server, path, ANSWER);
    expect(
        reply.isOk(),
        "status 200 from http:/" + server + path,
        reply.status() + " " + reply.body().strip());
    return reply.body();
  }

  /**
   * Returns the names of the tasks that handled a request, as listed in the body of the response.
   * The task that received the request comes first, followed by the tasks behind it. A container
   * reports its host name, such as {@code web-1}, which is converted to the task name {@code
   * web.1}.
   */
  static List<String> answerers(String body) {
    List<String> names = new ArrayList<>();
    TASK.matcher(body)
        .results()
        .forEach(found -> names.add(0, found.group(1).replaceFirst("-(\\d+)$", ".$1")));
    return names;
  }

  /**
   * Finds out which tasks of a service handle requests. Sends ten requests per expected task, and
   * returns the names of the tasks of the service {@code tier} that appear in the responses.
   */
  private Set<String> answering(String path, int expected, String tier) throws IOException {
    Set<String> seen = new TreeSet<>();
    List<InetSocketAddress> servers = everywhere();
    for (int i = 0; i < 10 * expected; i++) {
      answerers(get(servers.get(i % servers.size()), path)).stream()
          .filter(name -> name.startsWith(tier + "."))
          .forEach(seen::add);
    }
    return seen;
  }

  /**
   * Checks that requests to {@code path} are answered by every running task of the service {@code
   * tier}, and by no other task. Returns the names of those tasks, separated by commas.
   */
  String expectSpread(String path, String tier) throws IOException {
    Set<String> wanted = new TreeSet<>();
    View view = swarm.view();
    alive(view, tier).forEach(task -> wanted.add(view.nameOf(task)));
    Set<String> seen = answering(path, wanted.size(), tier);
    expect(seen.equals(wanted), "responses from " + wanted, seen);
    return String.join(", ", seen);
  }

  /** Returns the tasks of a service that are running and have not been told to stop. */
  static List<Task> alive(View view, String tier) {
    Service service = view.serviceNamed(tier);
    return service == null
        ? List.of()
        : view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
            .toList();
  }

  List<Task> alive(String tier) {
    return alive(swarm.view(), tier);
  }

  /** Checks that a service converges within the timeout and has the given number of tasks. */
  void expectConverged(String tier, int tasks) {
    Convergence outcome = swarm.services().await(tier, TIMEOUT);
    expect(
        outcome instanceof Convergence.Converged converged && converged.tasks() == tasks,
        tasks + " running tasks of " + tier,
        outcome instanceof Convergence.Converged other ? other.tasks() : outcome);
  }

  /** Checks that the swarm's state satisfies a condition within the timeout. */
  void expectSoon(String what, Predicate<View> condition) {
    expect(
        swarm.await(condition, TIMEOUT), what + " within " + TIMEOUT.toSeconds() + " s", state());
  }

  /** Scales a service and checks that it converges to that number of tasks. */
  void scale(String tier, int replicas) {
    swarm.services().scale(tier, replicas);
    expectConverged(tier, replicas);
  }

  /** Counts the tasks on a node that are meant to run or have not terminated yet. */
  static long busyTasks(View view, String node) {
    return view.nodes().stream()
        .filter(each -> each.hostname().equals(node))
        .flatMap(each -> view.tasksOn(each.id()).stream())
        .filter(task -> task.isDesiredAlive() || !task.state().isTerminal())
        .count();
  }

  /** Returns the host names of the workers. */
  List<String> workers() {
    return swarm.nodes().list().stream()
        .filter(node -> node.role() == Node.NodeRole.WORKER)
        .map(Node::hostname)
        .toList();
  }

  /** Returns a summary of the tasks of both tiers, for failure messages. */
  String state() {
    View view = swarm.view();
    return Map.of(
            balance(), describe(view, balance()),
            customer(), describe(view, customer()))
        .toString();
  }

  private static List<String> describe(View view, String tier) {
    Service service = view.serviceNamed(tier);
    return service == null
        ? List.of()
        : view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() || !task.state().isTerminal())
            .map(task -> view.nameOf(task) + " " + task.state().text() + " " + task.status().err())
            .toList();
  }
}
