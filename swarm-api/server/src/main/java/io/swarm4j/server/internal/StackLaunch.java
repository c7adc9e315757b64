package io.swarm4j.server.internal;

import io.swarm4j.PortProblem;
import io.swarm4j.StackConvergence;
import io.swarm4j.Stacks;
import io.swarm4j.Swarm;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.stacks.StacksApi;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.internal.AddressTexts;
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
 * Deploys a stack, and prints the progress and the outcome for the user.
 *
 * @param limit how long to wait for the services to converge
 * @param wording rewrites each line of the outcome before it is printed
 * @since 0.2.0
 */
public record StackLaunch(
    Swarm swarm, PrintStream out, Duration limit, UnaryOperator<String> wording) {
  private static final String LOCALHOST = "127.0.0.1";

  /**
   * Deploys the stack, waits for its services to converge, and prints the outcome of each service.
   */
  public StackConvergence deploy(Stack stack) {
    stack.warnings().forEach(warning -> print("warning: " + warning));
    long start = System.nanoTime();
    Stacks.Deployment done = ((StacksApi) swarm.stacks()).deployWithoutLog(stack);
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
          Locale.ROOT, "all services run after %d ms%n", (System.nanoTime() - start) / 1_000_000);
    }
    return outcome;
  }

  /**
   * Prints the addresses at which the published ports of the stack's services are open.
   *
   * @param behind the names of the services that have not converged, which are skipped
   * @param pages the URL paths for which an example {@code curl} command is printed
   */
  public void announce(Stack stack, List<String> behind, List<String> pages) {
    List<PortProblem> problems = swarm.portProblems();
    for (Service service : swarm.stacks().services(stack.name())) {
      if (behind.contains(service.name())) {
        continue;
      }
      for (PortSpec port : service.endpoint().ports()) {
        Set<String> hosts =
            // Collect localhost and the addresses of all nodes. A set is used because on macOS
            // every node's address is localhost too, which should be printed only once.
            new LinkedHashSet<>(List.of(LOCALHOST));
        hosts.addAll(swarm.nodeAddresses().values());
        hosts.removeIf(host ->
            problems.stream()
                .anyMatch(p -> p.address().equals(new InetSocketAddress(host, port.published()))));
        out.printf(
            Locale.ROOT, "%s is open on port %d of %s%n", service.name(), port.published(), hosts);
        for (String page : hosts.isEmpty() ? List.<String>of() : pages) {
          out.println(
              "  try  curl http://"
                  + AddressTexts.of(hosts.iterator().next(), port.published())
                  + page);
        }
      }
    }
    problems.forEach(problem -> print("note: " + problem));
  }

  private void print(String line) {
    out.println(Printable.line(line));
  }
}
