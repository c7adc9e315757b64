package io.swarm4j.server.internal;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code swarm4j quota} command, which shows how much of each quota is used. */
@Command(
    name = "quota",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "Shows how much of each quota is used. A tenant sees the quota of its scope.")
public final class QuotaCommand implements Callable<Integer> {
  @Mixin private SocketOrTls node = new SocketOrTls();

  @Parameters(
      arity = "0..1",
      paramLabel = "SCOPE",
      description = "The name of a scope (default: all quotas that you may see).")
  private String scope = "";

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public Integer call() {
    String table = node.ask("GET", "quotas?" + NodeSocket.parameter("scope", scope));
    spec.commandLine().getOut().println(table);
    return 0;
  }
}
