package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j promote} and {@code swarm4j abort} commands, which continue or cancel a
 * service update that is on hold.
 */
@Command(mixinStandardHelpOptions = true, versionProvider = Version.class)
public final class ReleaseCommand implements Callable<Integer> {
  private final String verb;

  @Mixin private SocketOrTls node = new SocketOrTls();

  @Parameters(paramLabel = "SERVICE", description = "Name or ID of the service.")
  private String service = "";

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  private ReleaseCommand(String verb) {
    this.verb = verb;
  }

  public static CommandLine promote() {
    return line(
        "promote",
        "Promotes a service update that is on hold, for example for approval, so that the new"
            + " release replaces the old tasks.");
  }

  public static CommandLine abort() {
    return line(
        "abort",
        "Aborts a service update that is on hold, for example for approval. The old release keeps"
            + " running.");
  }

  private static CommandLine line(String verb, String description) {
    CommandLine line = new CommandLine(new ReleaseCommand(verb)).setCommandName(verb);
    line.getCommandSpec().usageMessage().description(description);
    return line;
  }

  @Override
  public Integer call() {
    String name = URLEncoder.encode(service, UTF_8).replace("+", "%20");
    spec.commandLine().getOut().println(node.ask("POST", "services/" + name + "/" + verb));
    return 0;
  }
}
