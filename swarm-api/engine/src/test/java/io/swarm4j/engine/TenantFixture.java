package io.swarm4j.engine;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * A small swarm with the scopes {@code acme} and {@code bolt}, and an Engine API that authenticates
 * callers by token.
 */
public final class TenantFixture implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(60);
  public static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  final Swarm swarm;
  final Swarm acme;
  final Swarm bolt;
  final EngineApi api;
  final Map<String, Caller> tokens = new ConcurrentHashMap<>();
  final List<String> reviewed = new CopyOnWriteArrayList<>();
  final Requests requests;

  TenantFixture(UnaryOperator<EngineApi.Builder> more) {
    swarm =
        Swarm.builder()
            .admission(Admission.unrestricted())
            .workers(1)
            .network(false)
            .admission(request ->
                reviewed.add(request.caller() + " in " + request.scope() + ": " + request.kind()))
            .image(
                "app",
                task -> {
                  task.out().println("this is " + task.env().get("OWNER"));
                  task.awaitStop();
                },
                image ->
                    image.command(
                        "cat",
                        (task, arguments, streams) -> {
                          streams.stdin().transferTo(streams.stdout());
                          return 0;
                        }))
            .image(
                "app:foreign",
                task -> task.awaitStop(),
                image -> image.command("cat", (task, arguments, streams) -> 0))
            .start();
    acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    bolt = swarm.scopes().create("bolt", ScopeQuota.NONE);
    api =
        more.apply(
                EngineApi.of(swarm, "m1")
                    .openTcp(ANY_PORT)
                    .tokens(token -> Optional.ofNullable(tokens.get(token))))
            .start();
    requests = new Requests(api.hosts().get(0));
  }

  /** Registers a caller and returns its token. */
  String token(String name, String scope, ScopeRole role) {
    String token = name + "." + scope + "." + role;
    tokens.put(token, new Caller(name, scope, role));
    return token;
  }

  Requests.Answer send(String token, String method, String path, String json) {
    return requests.send(method, path, json, "Authorization", "Bearer " + token);
  }

  Requests.Answer get(String token, String path) {
    return send(token, "GET", path, "");
  }

  /** Creates a service, and waits until it runs. */
  static void run(Swarm scope, ServiceSpec spec) {
    scope.services().create(spec);
    var outcome = scope.services().await(spec.name(), LIMIT, Duration.ZERO);
    if (!outcome.isConverged()) {
      throw new AssertionError(outcome);
    }
  }

  @Override
  public void close() {
    api.close();
    swarm.close();
  }
}
