package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j explain} command, which asks a manager why a node, service or task is in its
 * current state.
 */
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Compares the intended with the actual state of nodes, services and tasks, and explains why"
            + " they differ and what the swarm is doing about it.")
public final class ExplainCommand implements Callable<Integer> {
  @Mixin private SocketOrTls node = new SocketOrTls();

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "Name or ID of a node, service or task, such as web, web.1 or acme/web (default: all nodes and"
              + " services).")
  private @Nullable String name;

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public Integer call() {
    String path = name == null ? "" : "/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    spec.commandLine().getOut().println(node.ask("GET", "explain" + path));
    return 0;
  }
}
