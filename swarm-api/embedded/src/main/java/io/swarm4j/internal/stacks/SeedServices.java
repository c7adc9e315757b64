package io.swarm4j.internal.stacks;

import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.time.internal.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes the services of a Compose project that seed a database or a broker and then exit. The
 * wait for a stack lasts until these services have completed.
 *
 * <p>A compose file cannot say that a service ends, and many services without ports or a restart
 * policy run for ever. This class therefore accepts only a command that ends with the call of a
 * well-known client program.
 */
final class SeedServices {
  private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|a)?sh");
  private static final Pattern QUOTED =
      Pattern.compile("'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\\\n|[0-9]?>&[0-9]");
  private static final Pattern CLIENT_CALL =
      Pattern.compile(
          "(?s)\\s*+(?:\\w++=\\S*+\\s++|exec\\s++){0,20}+(?:\\S*/)?"
              + "(?:psql|pg_restore|createdb|createuser|mysql|mariadb|mysqlimport|mariadb-import"
              + "|kafka-topics(?:\\.sh)?|rabbitmqctl|(?:redis|valkey)-cli(?!.*(?i:subscribe|monitor)))"
              + "(?:\\s.*)?");

  private SeedServices() {}

  /** Checks whether the tasks of a service are known to exit by themselves. */
  static boolean includes(Host host, ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    // Simulated tasks and Java code that replaces an image do not run the command.
    return Times.isReal(host.options().time())
        && !host.options().images().names().contains(ImageNames.normalized(container.image()))
        && ComposeProject.includes(spec)
        && spec.task().effectiveRestart().condition() != RestartCondition.ANY
        && spec.endpoint().ports().isEmpty()
        && container.health() == null
        && !container.openStdin()
        && endsWithClient(container);
  }

  static boolean endsWithClient(ContainerSpec container) {
    List<String> words = new ArrayList<>(container.command());
    words.addAll(container.args());
    if (words.size() > 2
        && SHELL.matcher(words.get(0)).matches()
        && words.get(1).matches("-\\w*c")) {
      String[] commands = QUOTED.matcher(words.get(2)).replaceAll("").strip().split("[;&|\\n]+", 0);
      return commands.length > 0 && CLIENT_CALL.matcher(commands[commands.length - 1]).matches();
    }
    return CLIENT_CALL.matcher(String.join(" ", words)).matches();
  }
}
