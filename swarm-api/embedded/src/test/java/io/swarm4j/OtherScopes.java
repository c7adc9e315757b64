package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Creates data that the tenant under test must never see: objects of every kind in another scope
 * and in the default scope, and labels on a node and on the swarm. All of this data contains the
 * word {@value #MARK}, so that leaks can be detected.
 */
final class OtherScopes {
  private static final String MARK = "hidden";
  private static final int PREFIX = 12;
  private static final String STACK =
      """
      services:
        db:
          image: hidden:1
          ports: ["80"]
          volumes: ["data:/data"]
      volumes: {data: {}}
      """;

  private final SimSwarm sim;
  private final List<Swarm> scopes;
  private final Set<String> keys = new TreeSet<>();
  private final Set<String> marks = new TreeSet<>(Set.of(MARK));
  private int changes;

  OtherScopes(SimSwarm sim) {
    this.sim = sim;
    Swarm root = sim.swarm;
    scopes = List.of(root.scopes().open(""), root.scopes().create(MARK, ScopeQuota.NONE));
    root.nodes().update("w1", spec -> spec.withLabels(Map.of(MARK, MARK)));
    var cluster = root.view().cluster();
    root.update(cluster.meta().version(), cluster.spec().withLabels(Map.of(MARK, MARK)));
    for (Swarm scope : scopes) {
      scope.stacks().deployText(STACK, ComposeOptions.of(MARK));
      scope.secrets().create(SecretSpec.of(MARK, MARK));
      scope.records("thing", Records.Codec.TEXT).put(MARK, MARK);
      scope.configs().create(ConfigSpec.of(MARK, MARK));
      scope.services().create(ServiceSpec.of("web", MARK).withSecret(MARK));
      scope
          .services()
          .create(ServiceSpec.of(MARK, MARK).withMode(new ServiceMode.ReplicatedJob(1, 1)));
      marks.add(
          scope
              .jobs()
              .enqueue(MARK, Map.of(), sim.time.now().plus(Duration.ofDays(999)), MARK)
              .orElseThrow());
    }
    sim.pass(SimSwarm.LONG);
    keys.addAll(List.of(MARK, "hidden_db", "hidden_db.1", "hidden_default", "hidden@1"));
    keys.addAll(List.of("db", "hidden_data"));
    objects(root.view()).forEach(object -> marks.add(object.id().toString()));
    root.view().nodes().forEach(node -> marks.remove(node.id().toString()));
    marks.remove(cluster.id().toString());
    for (Swarm scope : scopes) {
      for (StoreObject object :
          List.of(
              scope.services().get("hidden_db"),
              scope.services().get(MARK),
              scope.tasks().get("hidden_db.1"),
              scope.networks().get("hidden_default"),
              scope.secrets().get(MARK),
              scope.configs().get(MARK),
              scope.volumes().get("hidden_data"))) {
        String id = object.id().toString();
        keys.add(id);
        if (!object.scope().isEmpty()) {
          keys.add(id.substring(0, PREFIX));
        }
      }
    }
  }

  /** Returns the names, ids and id prefixes of the hidden objects. */
  Set<String> keys() {
    return keys;
  }

  /** Returns a key of the same form that refers to no object. */
  static String unknownLike(String key) {
    if (!key.matches("[0-9a-z]{" + PREFIX + ",}")) {
      return key.replace(MARK, "absent").replace("db", "zz");
    }
    return key.substring(0, 8) + (key.charAt(8) == 'x' ? 'y' : 'x') + key.substring(9);
  }

  /** Returns the API of the other tenant. */
  Swarm tenant() {
    return scopes.get(1);
  }

  /**
   * Returns all objects that do not belong to the tenant under test, including the nodes and the
   * swarm's settings.
   */
  static List<StoreObject> objects(View whole) {
    List<StoreObject> all = new ArrayList<>();
    List.of("", MARK).forEach(scope -> whole.in(scope).objects().forEach(all::add));
    all.removeIf(object -> object instanceof Scope scope && !scope.name().equals(MARK));
    return all;
  }

  /** Changes some hidden objects, so that watches and the history have events that could leak. */
  void change() {
    Map<String, String> labels = Map.of(MARK, Integer.toString(++changes));
    for (Swarm scope : scopes) {
      var _ = scope.as(MARK, () -> scope.services().update("web", spec -> spec.withLabels(labels)));
    }
    sim.nodes().update("w1", spec -> spec.withLabels(labels));
    sim.time.settle();
  }

  /** Fails if the result reveals any hidden data other than the key that the caller passed in. */
  void assertNothingIn(Object result, String key, String call) {
    StringBuilder all = new StringBuilder();
    print(result, all);
    String text = all.toString().replace(key, "");
    assertThat(marks.stream().filter(text::contains).toList())
        .as("what %s shows for %s: %s", call, key, text)
        .isEmpty();
  }

  /**
   * Appends everything that is reachable from a value. {@code toString} is not enough, because it
   * omits some fields.
   */
  private static void print(Object value, StringBuilder out) {
    if (value instanceof View view) {
      print(view.objects(), out);
      print(view.in(MARK).objects(), out);
      print(view.in("").objects(), out);
    } else if (value instanceof Iterable<?> all && !(value instanceof Path)) {
      all.forEach(each -> print(each, out));
    } else if (value instanceof Map<?, ?> map) {
      print(map.keySet(), out);
      print(map.values(), out);
    } else if (value instanceof Optional<?> optional) {
      print(optional.orElse(null), out);
    } else if (value instanceof Record && !(value instanceof Id)) {
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        try {
          component.getAccessor().setAccessible(true);
          print(component.getAccessor().invoke(value), out);
        } catch (ReflectiveOperationException failure) {
          throw new LinkageError(failure.getMessage(), failure);
        }
      }
    } else {
      out.append(value).append(' ');
    }
  }
}
