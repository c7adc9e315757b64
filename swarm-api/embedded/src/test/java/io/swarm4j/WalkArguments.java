package io.swarm4j;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Id;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Scope;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Names;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogQuery;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Creates arguments for any API method that {@link ScopeWalkTest} calls. Every parameter that can
 * name an object receives the given key.
 */
final class WalkArguments {
  private static final int REFERENCES_OF_SPEC = 6;
  private static final Set<Class<?>> KEYED =
      Set.of(
          String.class,
          ServiceSpec.class,
          ServiceSpec[].class,
          NetworkSpec.class,
          SecretSpec.class,
          ConfigSpec.class,
          Stack.class);

  private final SimSwarm sim;
  private final Swarm tenant;
  private final OtherScopes others;
  private final String key;
  private final int variant;
  private final List<Object> received = new ArrayList<>();

  WalkArguments(SimSwarm sim, Swarm tenant, OtherScopes others, String key, int variant) {
    this.sim = sim;
    this.tenant = tenant;
    this.others = others;
    this.key = key;
    this.variant = variant;
  }

  /** Returns the number of different ways in which a key can be passed to the method. */
  static int variants(Method method) {
    List<Class<?>> types = List.of(method.getParameterTypes());
    if (types.equals(List.of(ServiceSpec.class)) && method.getName().equals("create")) {
      return REFERENCES_OF_SPEC;
    }
    return types.stream().anyMatch(KEYED::contains) ? 1 : 0;
  }

  /** Returns the arguments that were passed to the generated callbacks. */
  List<Object> received() {
    return received;
  }

  Object[] of(Method method) {
    Class<?>[] types = method.getParameterTypes();
    Object[] values = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      boolean isCursor = method.getName().equals("requests") && i == 2;
      values[i] = isCursor ? null : of(types[i], i == 0, method);
    }
    return values;
  }

  /**
   * Creates one argument. A revision or time is the tenant's earliest if it is the first parameter,
   * and the current value otherwise.
   */
  private Object of(Class<?> type, boolean first, Method method) {
    Scope scope = sim.swarm.scopes().get(tenant.scope());
    String name = Names.isDnsLabel(key) ? key : "other";
    if (type == String.class) {
      return key;
    } else if (type == long.class) {
      return first ? scope.generation() : sim.swarm.view().revision();
    } else if (type == Instant.class) {
      return first ? scope.meta().createdAt() : sim.time.now();
    } else if (type == ServiceSpec.class) {
      return spec(name);
    } else if (type == ServiceSpec[].class) {
      return new ServiceSpec[] {spec(name)};
    } else if (type == ServicePlan.class) {
      return tenant.services().plan(ServiceSpec.of("web", "web:2"));
    } else if (type == Stack.class) {
      return ComposeFile.read(name, "services: {db: {image: db}}", ComposeOptions.of(name));
    } else if (type == View.class) {
      return tenant.view();
    } else if (type == Service.class) {
      return others.tenant().services().get("web");
    } else if (type == Task.class) {
      return others.tenant().tasks().get("web.1");
    } else if (type == Id.class) {
      return others.tenant().services().get("web").id();
    } else if (type == Records.class) {
      return others.tenant().records("thing", Records.Codec.TEXT);
    } else if (type == int.class) {
      return 1;
    } else if (type == boolean.class) {
      return false;
    }
    return Stream.of(
            "a value",
            Records.Codec.TEXT,
            NetworkSpec.overlay(name),
            SecretSpec.of(name, "mine"),
            ConfigSpec.of(name, "mine"),
            NetworkSpec.IpPool.of("10.200.0.0/24"),
            ComposeOptions.of(name),
            ClusterSpec.DEFAULT,
            Stacks.Leftovers.PRUNE,
            JobRequest.State.WAITING,
            Path.of("missing.yml"),
            Duration.ofSeconds(2),
            LogQuery.ALL,
            ExecSpec.of(List.of("true")),
            ExecStreams.none(),
            InputStream.nullInputStream(),
            List.of("true"),
            Map.of())
        .filter(type::isInstance)
        .findFirst()
        .orElseGet(() -> callback(type, method));
  }

  private ServiceSpec spec(String name) {
    ServiceSpec spec = ServiceSpec.of("mine", "mine:1");
    var task = spec.task();
    var started = Dependency.DependencyCondition.STARTED;
    return switch (variant) {
      case 1 -> spec.withSecret(name);
      case 2 -> spec.withNetwork(name);
      case 3 -> spec.withAffinity(Affinity.near(name));
      case 4 -> spec.withTask(task.withDependsOn(List.of(new Dependency(name, started, false))));
      case 5 ->
          spec.withTask(
              task.withContainer(task.container().withConfigs(List.of(ConfigReference.of(name)))));
      default -> spec.withName(name);
    };
  }

  /**
   * Creates a callback that records its arguments. It returns true as a predicate, and its argument
   * as an operator.
   */
  private Object callback(Class<?> type, Method method) {
    if (!type.isInterface()) {
      throw new AssertionError("add an argument of " + type + " for " + method);
    }
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, called, given) -> {
          received.add(given == null ? List.of() : Arrays.asList(given));
          if (type == UnaryOperator.class) {
            return given[0];
          }
          return called.getReturnType() == boolean.class ? true : null;
        });
  }
}
