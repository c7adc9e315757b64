package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls every method of the Java API as one tenant, passing the names, ids and id prefixes of
 * objects that belong to another tenant or to the operator. This test fails for a new API method
 * until the method has an entry in {@code DECISIONS}.
 */
@Tag("slow")
class ScopeWalkTest {
  private enum Decision {
    /** The method rejects calls from a tenant. */
    CLOSED,
    /** The method returns another API object, whose methods are tested in turn. */
    PART,
    /** The method neither reveals nor changes foreign objects, and treats their keys as unknown. */
    CONFINED
  }

  /**
   * The expected behaviour of each method, by type and name. The names omit the suffix {@code
   * Async}.
   */
  private static final Map<String, Decision> DECISIONS = new TreeMap<>();

  static {
    decide(Decision.CLOSED, Swarm.class, "audit auditReport counts doctor faults finishUpgrade");
    decide(Decision.CLOSED, Swarm.class, "nodes rebalance scopes update workers");
    decide(Decision.CLOSED, SwarmVolumes.class, "checkRestore confirmRestore move");
    decide(Decision.PART, Swarm.class, "configs history jobs knownHistory networks secrets");
    decide(Decision.PART, Swarm.class, "images records services stacks tasks volumes");
    decide(Decision.PART, Services.class, "asGiven");
    confined(Swarm.class, "as await close detach imageResolver knownView name nameServers");
    confined(Swarm.class, "awaitClosed nodeAddresses");
    confined(Swarm.class, "portProblems scope time view watch watchEvents watchInBatches");
    confined(Services.class, "apply await awaitConverged create explain get health image list");
    confined(Services.class, "logs plan remove rollback rollbackTo scale tasks update uri");
    confined(Services.class, "abort awaitCompleted promote");
    confined(Tasks.class, "attach exec explain get kill list logs signal stop");
    confined(Swarm.class, "quotas usage");
    confined(Services.class, "connect usage");
    confined(Tasks.class, "usage");
    confined(Jobs.class, "await call cancel next result run runOnce runs");
    confined(SwarmImages.class, "build login logins logout");
    confined(Jobs.class, "enqueue queues requests");
    confined(Jobs.class, "cancelRequest discardRequest rescheduleRequest retryRequest");
    confined(Stacks.class, "await awaitConverged deploy deployText list logs remove services");
    confined(Stacks.class, "declare tasks warnings");
    confined(Networks.class, "addPool apply create get holders list remove usage");
    confined(Secrets.class, "addVersion apply create get list remove rotate updateLabels users");
    confined(Configs.class, "addVersion apply create get list remove rotate updateLabels users");
    confined(Swarm.class, "control transact");
    confined(Records.class, "find get kind list put remove watch");
    confined(SwarmVolumes.class, "accept delete explain get list release");
    confined(SwarmVolumes.class, "archive archivePausingWriters restore");
    confined(Tasks.class, "archive copyFrom copyTo extract");
    confined(History.class, "at between during firstRevision firstTime of ofNode ofService ofTask");
  }

  private static void confined(Class<?> type, String methods) {
    decide(Decision.CONFINED, type, methods);
  }

  private static void decide(Decision decision, Class<?> type, String methods) {
    for (String method : methods.split(" ", -1)) {
      DECISIONS.put(type.getSimpleName() + "." + method, decision);
    }
  }

  private final SimSwarm sim = SimSwarm.workers(1);
  private final OtherScopes others = new OtherScopes(sim);
  private final Set<String> walked = new TreeSet<>();
  private Swarm tenant;
  private int tenants;

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void aTenantReadsAndChangesNothingOfOthers() {
    signUp();
    walk(Swarm.class, swarm -> swarm);

    assertThat(walked).containsExactlyElementsOf(DECISIONS.keySet());
  }

  /** Creates a new tenant with one service, and then changes some objects in the other scopes. */
  private void signUp() {
    if (tenant != null) {
      sim.swarm.scopes().remove(tenant.scope());
    }
    tenant = sim.swarm.scopes().create("tenant" + ++tenants, ScopeQuota.NONE);
    tenant.services().create(ServiceSpec.of("web", "web:1"));
    others.change();
  }

  private void walk(Class<?> type, Function<Swarm, Object> part) {
    List<Method> methods =
        Arrays.stream(type.getMethods())
            .filter(method -> !Modifier.isStatic(method.getModifiers()))
            .filter(method -> !isOfObject(method))
            .sorted(Comparator.comparing(Method::toString))
            .toList();
    for (Method method : methods) {
      String name = type.getSimpleName() + "." + method.getName().replaceAll("Async$", "");
      Decision decision = DECISIONS.get(name);
      assertThat(decision).as("the decision for %s: may a tenant call it?", method).isNotNull();
      boolean first = walked.add(name);
      if (decision == Decision.PART) {
        if (first && method.getReturnType() != type) {
          walk(method.getReturnType(), swarm -> partOf(method, part.apply(swarm)));
        }
      } else if (decision == Decision.CLOSED) {
        assertThat(call(method, part, "", 0))
            .as("%s", method)
            .startsWith(PermissionDeniedException.class.getName());
      } else {
        confined(method, part);
      }
    }
  }

  private static boolean isOfObject(Method method) {
    return Stream.of(Object.class.getMethods())
        .anyMatch(own ->
            own.getName().equals(method.getName())
                && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
  }

  private Object partOf(Method method, Object owner) {
    try {
      return method.invoke(owner, new WalkArguments(sim, tenant, others, "thing", 0).of(method));
    } catch (ReflectiveOperationException failure) {
      throw new LinkageError(method.toString(), failure);
    }
  }

  private void confined(Method method, Function<Swarm, Object> part) {
    call(method, part, "web", 0);
    for (int variant = 0; variant < WalkArguments.variants(method); variant++) {
      for (String key : others.keys()) {
        assertThat(call(method, part, key, variant))
            .as("%s with %s, variant %d", method, key, variant)
            .isEqualTo(call(method, part, OtherScopes.unknownLike(key), variant));
      }
    }
  }

  /**
   * Calls a method, checks that it has neither revealed nor changed foreign objects, and returns
   * its outcome.
   */
  private String call(Method method, Function<Swarm, Object> part, String key, int variant) {
    WalkArguments arguments = new WalkArguments(sim, tenant, others, key, variant);
    Object[] values = arguments.of(method);
    View before = sim.swarm.view();
    List<Object> shown = new ArrayList<>();
    String outcome = "returned";
    Object result = null;
    if (method.getName().equals("awaitClosed")) {
      Thread.currentThread().interrupt(); // The swarm stays open, so only this ends the call.
    }
    try {
      result = settled(method.invoke(part.apply(tenant), values));
      shown.add(result);
    } catch (InvocationTargetException | CompletionException failure) {
      outcome = failure.getCause().toString();
      shown.add(outcome);
    } catch (IllegalAccessException failure) {
      throw new LinkageError(failure.getMessage(), failure);
    }
    sim.time.settle();
    boolean wrote = sim.swarm.view().revision() != before.revision();
    if (wrote) {
      assertThat(OtherScopes.objects(sim.swarm.view()))
          .as("after %s with %s", method, key)
          .isEqualTo(OtherScopes.objects(before));
    }
    if (result instanceof AutoCloseable stream) {
      others.change();
      shown.add(result instanceof Logs logs ? lines(logs) : "");
      Closeables.quietly(stream);
    }
    shown.add(arguments.received());
    others.assertNothingIn(shown, key, method.toString());
    outcome = outcome.replace(key, key.isEmpty() ? "" : "KEY").replace(tenant.scope(), "TENANT");
    outcome =
        outcome.replaceFirst(
            "-\\w{8} has not ", "-RUN has not "); // runOnce names its job at random.
    if (wrote) {
      signUp();
    }
    return outcome;
  }

  private Object settled(Object result) {
    if (!(result instanceof CompletionStage<?> stage)) {
      return result;
    }
    CompletableFuture<?> future = stage.toCompletableFuture();
    assertThat(sim.time.runUntil(future::isDone, LONG.plus(Duration.ofMinutes(1)))).isTrue();
    return future.join();
  }

  private static List<Object> lines(Logs logs) {
    List<Object> lines = new ArrayList<>();
    logs.forEachRemaining(lines::add);
    return lines;
  }
}
