package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A program that runs a manager in its own JVM. It reads one command per input line, and answers
 * each with a line that starts with {@code >}. The API token of a scope is the scope's name.
 */
final class SmallManager {
  static final int TENANTS = 6;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofMillis(500);

  private SmallManager() {}

  /**
   * Runs the manager. The first argument is a data directory or {@code memory}. It can be followed
   * by the join token and the address of a swarm.
   */
  public static void main(String[] args) throws IOException {
    JvmImages images =
        JvmImages.builder()
            .image("idle", task -> task.awaitStop())
            .image("brief", task -> {})
            .image(
                "chatty",
                task -> {
                  for (int line = 0; line < 3000; line++) {
                    task.out().println("a line of an access log, as any web server writes them");
                  }
                  task.awaitStop();
                })
            .image(
                "noisy",
                task -> {
                  for (int line = 0; line < 1000; line++) {
                    task.out().println("x".repeat(500_000));
                    Thread.sleep(2);
                  }
                })
            .build();
    Swarm swarm;
    EngineApi.Builder builder;
    String join = "";
    if (args[0].equals("memory")) {
      swarm = Swarm.builder().network(false).images(images).start();
      builder = EngineApi.of(swarm, "m1");
    } else {
      SwarmNode node =
          SwarmNode.builder(Path.of(args[0])).listen("127.0.0.1:0").images(images).start();
      if (args.length > 1) {
        node.join(args[1], args[2], NodeRole.MANAGER);
      } else {
        node.init();
        join = node.joinToken(NodeRole.MANAGER) + " " + node.address();
      }
      swarm = node.swarm();
      builder = EngineApi.of(node);
    }
    EngineApi api =
        builder
            .openTcp(TenantFixture.ANY_PORT)
            .tokens(scope ->
                Optional.of(
                    new Caller("ann", scope.equals("operator") ? "" : scope, ScopeRole.ADMINISTER)))
            .start();
    System.out.println(">" + api.hosts().get(0) + " " + join);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String command = in.readLine(); command != null; command = in.readLine()) {
      System.out.println(">" + run(swarm, command));
    }
    Runtime.getRuntime().halt(0);
  }

  private static String run(Swarm swarm, String command) {
    List<String> names = IntStream.range(0, TENANTS).mapToObj(i -> "t" + i).toList();
    return switch (command) {
      case "create" -> {
        names.forEach(name -> swarm.scopes().create(name, ScopeQuota.NONE));
        swarm.scopes().create("quiet", ScopeQuota.NONE);
        yield "created";
      }
      case "remove" -> {
        swarm.scopes().list().forEach(scope -> swarm.scopes().remove(scope.name()));
        yield swarm.await(view -> view.scopes().isEmpty(), LIMIT) ? "removed" : "not removed";
      }
      case "clear" -> {
        swarm.services().list().forEach(each -> swarm.services().remove(each.name()));
        swarm.configs().list().forEach(each -> swarm.configs().remove(each.spec().name()));
        yield swarm.await(view -> view.services().isEmpty(), LIMIT) ? "removed" : "not removed";
      }
      case "replicas" ->
          // A single one of these services is too large, so no round can ever succeed.
          fill(names.stream().map(swarm.scopes()::open).toList(), command);
      default -> {
        boolean asOperator = command.startsWith("operator ");
        List<Swarm> callers =
            asOperator ? List.of(swarm) : names.stream().map(swarm.scopes()::open).toList();
        String outcome;
        // Retry, because after a rejection the heap is measured again only some seconds later.
        do {
          outcome = fill(callers, command.replaceFirst("^operator ", ""));
        } while (outcome.startsWith("0 rounds") && !swarm.await(view -> false, RETRY));
        yield outcome;
      }
    };
  }

  /**
   * Stores objects of one kind until every tenant is rejected in the same round. Returns the number
   * of rounds and the last rejection.
   */
  private static String fill(List<Swarm> tenants, String kind) {
    for (int round = 0; ; round++) {
      int refused = 0;
      for (Swarm tenant : tenants) {
        try {
          grow(tenant, kind, round);
        } catch (ConflictException | InvalidSpecException refusal) {
          if (++refused == tenants.size()) {
            return round + " rounds: " + refusal.getMessage().replace('\n', ' ');
          }
        }
      }
    }
  }

  private static void grow(Swarm tenant, String kind, int round) {
    String name = kind + round;
    String text = round + "x".repeat(500_000);
    ServiceSpec spec = ServiceSpec.of("s" + round / 4, "idle").withReplicas(0);
    switch (kind) {
      case "specs" -> tenant.services().apply(spec.withEnv("A", text));
      case "labels" ->
          tenant
              .services()
              .apply(
                  spec.withLabels(
                      IntStream.range(0, 4000)
                          .boxed()
                          .collect(Collectors.toMap(i -> "l" + i, i -> "" + round))));
      case "configs" -> tenant.configs().create(ConfigSpec.of(name, text + text));
      case "secrets" -> tenant.secrets().create(SecretSpec.of(name, text));
      case "records" ->
          tenant.records("note", Records.Codec.TEXT).put(name, text.substring(0, 65_000));
      case "runs" -> {
        String job = "j" + round / 4;
        if (tenant.view().serviceNamed(job) == null) {
          tenant
              .services()
              .create(
                  ServiceSpec.of(job, "brief")
                      .withMode(new ServiceMode.ReplicatedJob(1, 1))
                      .withJob(
                          JobPolicy.builder()
                              .onRequest(true)
                              .concurrentRuns(4)
                              .parameters(Map.of("P", ""))
                              .build()));
        }
        tenant.jobs().run(job, Map.of("P", text));
      }
      case "replicas" ->
          tenant
              .services()
              .create(
                  ServiceSpec.of(name, "idle").withReplicas(500_000).withConstraint("node.id==x"));
      default -> throw new IllegalArgumentException(kind);
    }
  }
}
