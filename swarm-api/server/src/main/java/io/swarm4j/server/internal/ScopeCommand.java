package io.swarm4j.server.internal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j scope} command, which creates, lists, changes and removes the scopes of
 * tenants.
 */
@Command(
    name = "scope",
    scope = ScopeType.INHERIT,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "Manages scopes, which separate tenants.")
public final class ScopeCommand {

  /** The arguments that name a scope and set the limits of its quota. */
  static final class Limits {
    @Parameters(
        paramLabel = "NAME",
        description =
            "The name of the scope, which consists of lower-case letters, digits and '-'.")
    private String name = "";

    @Option(
        names = "--quota",
        paramLabel = "RESOURCE=AMOUNT",
        split = ",",
        description =
            "The limits of the scope's quota, such as cpu=2,memory=4g,tasks=20. The other resources"
                + " are services, ports, networks, secrets, configs, volumes, records and"
                + " stored-bytes. The amount `unlimited` removes a limit.")
    private List<String> quota = new ArrayList<>();

    String query() {
      StringBuilder query = new StringBuilder(NodeSocket.parameter("name", name));
      quota.forEach(limit -> query.append('&').append(NodeSocket.parameter("quota", limit)));
      return query.toString();
    }
  }

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Command(name = "create", description = "Creates a scope.")
  void create(@Mixin NodeSocket node, @Mixin Limits limits) {
    print(node.ask("POST", "scopes/create?" + limits.query()));
  }

  @Command(name = "ls", description = "Lists the scopes with their quotas.")
  void list(@Mixin NodeSocket node) {
    print(node.ask("GET", "scopes"));
  }

  @Command(
      name = "update",
      description = "Changes the given limits of a scope's quota, and keeps its other limits.")
  void update(@Mixin NodeSocket node, @Mixin Limits limits) {
    print(node.ask("POST", "scopes/update?" + limits.query()));
  }

  @Command(
      name = "rm",
      description =
          "Removes a scope with its services, networks, secrets, configs and certificates.")
  void remove(
      @Mixin NodeSocket node,
      @Parameters(paramLabel = "NAME", description = "The name of the scope.") String name,
      @Option(
              names = "--volumes",
              description = "Also deletes the data of the scope's volumes on all nodes.")
          boolean volumes) {
    print(
        node.ask(
            "POST", "scopes/remove?" + NodeSocket.parameter("name", name) + "&volumes=" + volumes));
  }

  @Command(
      name = "policy",
      description =
          "Shows or changes the policy that limits the ports, images and placement of the services"
              + " in scopes.")
  void policy(
      @Mixin NodeSocket node,
      @Parameters(
              paramLabel = "NAME",
              arity = "0..1",
              description =
                  "The name of the scope. Without a name, the command applies to the policy that"
                      + " all scopes inherit.")
          @Nullable String name,
      @Option(
              names = "--set",
              paramLabel = "PART=VALUE,...",
              description =
                  "Sets one part of the policy, and can be repeated. Examples of the parts are"
                      + " ports=80,8000-8999, images=registry.example.com/*,"
                      + " nodes=node.role==worker, constraints=node.labels.zone,"
                      + " local-data=requires, check-images=true, unisolated-builds=15m and allowed-prefixes=10.1.0.0/16."
                      + " An empty value resets the part to the inherited or"
                      + " default value.")
          @Nullable List<String> settings) {
    List<String> query = new ArrayList<>();
    if (name != null) {
      query.add(NodeSocket.parameter("name", name));
    }
    if (settings != null) {
      settings.forEach(setting -> query.add(NodeSocket.parameter("set", setting)));
    }
    print(node.ask("POST", "scopes/policy?" + String.join("&", query)));
  }

  private void print(String text) {
    spec.commandLine().getOut().println(text);
  }
}
