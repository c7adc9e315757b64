package io.swarm4j.server;

import io.swarm4j.PortProblem;
import io.swarm4j.StackConvergence;
import io.swarm4j.Stacks;
import io.swarm4j.Swarm;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.internal.Printable;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Deploys a stack, and tells its user what becomes of it.
 *
 * @param limit how long its services may take to run
 * @param wording changes what is told of a service
 */
public record StackLaunch(
    Swarm swarm, PrintStream out, Duration limit, UnaryOperator<String> wording) {
  private static final String LOCALHOST = "127.0.0.1";

  /** Deploys it, and tells in a sentence for each service what has become of it. */
  public StackConvergence deploy(Stack stack) {
    stack.warnings().forEach(warning -> print("warning: " + warning));
    long start = System.nanoTime();
    Stacks.Deployment done = swarm.stacks().deploy(stack);
    done.created().forEach(name -> out.println("created " + name));
    done.warnings().stream()
        .skip(stack.warnings().size())
        .forEach(warning -> print("warning: " + warning));
    StackConvergence outcome = swarm.stacks().await(stack.name(), limit);
    outcome
        .toString()
        .lines()
        .forEach(line -> print(wording.apply(line).replace(stack.name() + "_", "")));
    if (outcome.isConverged()) {
      out.printf(
          Locale.ROOT, "all services run, %d ms later%n", (System.nanoTime() - start) / 1_000_000);
    }
    return outcome;
  }

  /**
   * Tells where the published ports of the services are open.
   *
   * @param behind services that do not run yet
   * @param pages paths that are worth a visit
   */
  public void announce(Stack stack, List<String> behind, List<String> pages) {
    List<PortProblem> problems = swarm.portProblems();
    for (Service service : swarm.stacks().services(stack.name())) {
      if (behind.contains(service.name())) {
        continue;
      }
      for (PortSpec port : service.endpoint().ports()) {
        Set<String> hosts =
            new LinkedHashSet<>(List.of(LOCALHOST)); // also that of all nodes on a Mac
        hosts.addAll(swarm.nodeAddresses().values());
        hosts.removeIf(
            host ->
                problems.stream()
                    .anyMatch(
                        p -> p.address().equals(new InetSocketAddress(host, port.published()))));
        out.printf(
            Locale.ROOT, "%s is open on port %d of %s%n", service.name(), port.published(), hosts);
        for (String page : hosts.isEmpty() ? List.<String>of() : pages) {
          out.println(
              "  try  curl http://" + hosts.iterator().next() + ":" + port.published() + page);
        }
      }
    }
    problems.forEach(problem -> print("note: " + problem));
  }

  private void print(String line) {
    out.println(Printable.line(line));
  }
}
