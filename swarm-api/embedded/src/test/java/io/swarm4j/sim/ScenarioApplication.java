package io.swarm4j.sim;

import io.swarm4j.Records;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.records.ControllerHost;
import io.swarm4j.internal.records.RecordsApi;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The sample application that the simulator uses to test transactions and controllers, together
 * with the invariants that its records must satisfy.
 */
public final class ScenarioApplication implements AutoCloseable {
  private static final int MAX_APPS = 2;
  private static final Records.Codec<Integer> NUMBER =
      Records.Codec.of(
          number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
          bytes -> ByteBuffer.wrap(bytes).getInt());

  private final Loop loop;
  private final Host host;
  private final Records<Integer> accounts;
  private final Records<Integer> apps;
  private final Records<Integer> commits;

  public ScenarioApplication(Time time, ReplicaBackend backend) {
    SwarmOptions options = SwarmOptions.named("platform", time).build();
    this.loop = time.newLoop("platform");
    this.host = new Host(options, loop, backend, backend, NetworkAccess.NONE).confined();
    this.accounts = new RecordsApi<>(host, "account", NUMBER);
    this.apps = new RecordsApi<>(host, "app", NUMBER);
    this.commits = new RecordsApi<>(host, "commits", NUMBER);
    ControllerHost.start(host, apps, this::reconcile);
  }

  /** Transfers credit from one account to another. */
  public CompletionStage<Long> transfer(String request, String from, String to, int amount) {
    return transact(
        request,
        tx -> {
          add(tx, accounts, from, -amount);
          add(tx, accounts, to, amount);
        });
  }

  /**
   * Stores an app's record and creates its network in one transaction, unless the maximum number of
   * apps is reached. The transaction lists all apps to count them. Concurrent deployments stay
   * within the maximum only if the commit detects that this list has changed, which is the behavior
   * under test.
   */
  public CompletionStage<Long> deploy(String request, String app, int release) {
    return transact(
        request,
        tx -> {
          Map<String, Integer> present = tx.list(apps);
          if (present.containsKey(app) || present.size() < MAX_APPS) {
            tx.put(apps, app, release);
            tx.apply(NetworkSpec.overlay(app)).ownedBy(apps, app);
          }
        });
  }

  /** Removes an app and all objects that the app owns. */
  public CompletionStage<Long> remove(String request, String app) {
    return transact(request, tx -> tx.remove(apps, app));
  }

  private CompletionStage<Long> transact(String request, Consumer<SwarmTransaction> work) {
    return TransactCall.of(host, request, null, work.andThen(tx -> add(tx, commits, request, 1)))
        .start();
  }

  private static void add(SwarmTransaction tx, Records<Integer> records, String name, int amount) {
    tx.put(records, name, tx.get(records, name).orElse(0) + amount);
  }

  private void reconcile(String app, SwarmTransaction tx) {
    tx.get(apps, app).ifPresent(release -> tx.apply(service(app, release)).ownedBy(apps, app));
  }

  private static ServiceSpec service(String app, int release) {
    ServiceSpec spec = ServiceSpec.of(app, "web:" + release).withReplicas(2);
    return spec.withTask(spec.task().withNetworks(List.of(NetworkAttachmentSpec.of(app))));
  }

  @Override
  public void close() {
    host.whole().release();
    loop.close();
  }

  /**
   * Returns a description of each invariant of the sample application that the state violates.
   *
   * @param confirmed the ids of the requests that had succeeded before the view was taken
   * @param atRest whether the application's controller has had time to finish its work
   */
  public static List<String> problems(View view, Set<String> confirmed, boolean atRest) {
    List<String> wrong = new ArrayList<>();
    Map<String, Integer> balances = numbers(view, "account");
    if (balances.values().stream().mapToInt(Integer::intValue).sum() != 0) {
      wrong.add("the accounts do not add up: " + balances);
    }
    Map<String, Integer> counted = numbers(view, "commits");
    confirmed.forEach(request -> counted.putIfAbsent(request, 0));
    counted.values().removeIf(count -> count == 1);
    if (!counted.isEmpty()) {
      wrong.add("not committed exactly once: " + counted);
    }
    Map<String, Integer> apps = numbers(view, "app");
    Set<String> networks = new TreeSet<>();
    view.networks().stream()
        .filter(network -> network.meta().owner() != null)
        .forEach(network -> networks.add(network.name()));
    if (apps.size() > MAX_APPS
        || !networks.containsAll(apps.keySet())
        || (atRest && networks.size() > apps.size())) {
      wrong.add("apps " + apps + " have the networks " + networks);
    }
    for (Service service : view.services()) {
      if (!service.isRemoved() && !apps.containsKey(service.name())) {
        wrong.add("service " + service.name() + " has outlived its record");
      }
    }
    apps.forEach((app, release) -> {
      Service service = view.serviceNamed(app);
      if (atRest && (service == null || !service.spec().equals(service(app, release)))) {
        wrong.add("the controller has not brought " + app + " to release " + release);
      }
    });
    return wrong;
  }

  private static Map<String, Integer> numbers(View view, String kind) {
    Map<String, Integer> numbers = new TreeMap<>();
    for (StoredRecord record : view.records(kind)) {
      numbers.put(record.name(), ByteBuffer.wrap(record.value().bytes()).getInt());
    }
    return numbers;
  }
}
