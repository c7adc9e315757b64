package io.swarm4j.internal.services;

import io.swarm4j.Rotation;
import io.swarm4j.internal.admission.AdmissionRun;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.orchestrator.internal.PayloadChanges;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ServiceIndex;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.time.Ids;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The implementation that secrets and configs share, which covers versioning, finding the services
 * that use them, and rotation.
 *
 * @param <T> the type of the stored object
 * @param <S> the type of its spec
 */
abstract class VersionedApi<T extends StoreObject & VersionedPayload, S> {
  private final Host host;
  private final String kind;

  VersionedApi(Host host, String kind) {
    this.host = host;
    this.kind = kind;
  }

  abstract String nameOf(S spec);

  abstract @Nullable T latest(State state, String name);

  abstract T find(Lookup lookup, State state, String key);

  abstract List<T> all(State state);

  /** Creates the object for the given version of a secret or config, without storing it. */
  abstract T newVersion(S spec, int version, Ids ids);

  /**
   * Returns the spec with the namespace label of {@code stack}, so that a new version belongs to
   * the same stack as the earlier versions.
   */
  abstract S inStack(S spec, @Nullable String stack);

  abstract T relabelled(T object, Map<String, String> labels);

  /**
   * Returns the object in the form that is shown to users, in which the data of a secret is masked.
   */
  abstract T shown(T object);

  /**
   * Returns the container spec in which every reference that matches {@code pinned} is pinned to
   * the new version {@code news}.
   */
  abstract ContainerSpec repinned(
      ContainerSpec container, PayloadVersion news, Predicate<PayloadReference> pinned);

  public T create(S spec) {
    return host.join(createAsync(spec));
  }

  public CompletionStage<T> createAsync(S spec) {
    return submitAndShow(
        spec,
        tx -> {
          if (latest(tx, nameOf(spec)) != null) {
            throw new ConflictException(
                ConflictException.Kind.EXISTS, kind + " " + nameOf(spec) + " already exists");
          }
          return put(tx, spec, null, host.ids());
        });
  }

  private CompletionStage<T> submitAndShow(Object data, Function<Transaction, T> request) {
    return host.call(data, context -> host.submit(context, request).thenApply(this::shown));
  }

  /**
   * Creates the secret or config if it does not exist, and otherwise adds a version unless the
   * latest version already has this spec.
   */
  public T apply(Transaction tx, S spec, Ids ids) {
    T last = latest(tx, nameOf(spec));
    S wanted = last == null ? spec : inStack(spec, StackOwnership.of(last));
    return last != null && AdmissionRun.wouldBecome(wanted, last)
        ? last
        : put(tx, wanted, last, ids);
  }

  public T apply(S spec) {
    return host.join(applyAsync(spec));
  }

  public CompletionStage<T> applyAsync(S spec) {
    return submitAndShow(spec, tx -> apply(tx, spec, host.ids()));
  }

  /**
   * Stores the version that follows {@code last}, or the first version if {@code last} is null. A
   * new version keeps the owner of the previous version.
   */
  @SuppressWarnings("unchecked") // withMeta returns the receiver's type.
  private T put(Transaction tx, S spec, @Nullable T last, Ids ids) {
    T made = newVersion(spec, last == null ? 1 : last.which().version() + 1, ids);
    SpecValidator.payload(made);
    return tx.put(
        last == null ? made : (T) made.withMeta(made.meta().ownedBy(last.meta().owner())));
  }

  public T addVersion(S spec) {
    return host.join(addVersionAsync(spec));
  }

  public CompletionStage<T> addVersionAsync(S spec) {
    return submitAndShow(spec, tx -> next(tx, spec));
  }

  private T next(Transaction tx, S spec) {
    T last = latest(tx, nameOf(spec));
    if (last == null) {
      throw NotFoundException.of(kind, nameOf(spec));
    }
    return put(tx, inStack(spec, StackOwnership.of(last)), last, host.ids());
  }

  public Rotation rotate(S spec, Duration timeout) {
    return host.waiting().joinTimed(rotateAsync(spec, timeout), timeout);
  }

  public CompletionStage<Rotation> rotateAsync(S spec, Duration timeout) {
    return host.call(spec, context -> rotate(context, spec, timeout));
  }

  private CompletionStage<Rotation> rotate(RequestContext context, S spec, Duration timeout) {
    return host.submit(
            context,
            tx -> {
              PayloadVersion news = next(tx, spec).which();
              for (Service service : users(tx.services(), each -> Rotations.uses(tx, each, news))) {
                renew(tx, service, news);
              }
              return news;
            })
        .thenCompose(news ->
            host.watches()
                .awaitAsync(view -> Rotations.judge(view, news).isComplete(), timeout)
                .thenApply(_ -> Rotations.judge(host.known(), news)));
  }

  private void renew(Transaction tx, Service service, PayloadVersion news) {
    TaskSpec task = service.spec().task();
    ContainerSpec container =
        repinned(task.container(), news, reference -> Rotations.pins(tx, reference, news));
    if (!container.equals(task.container())) {
      ServiceWrites.renew(tx, service, service.spec().withTask(task.withContainer(container)));
    } else if (PayloadChanges.mayRestart(tx, service)
        && Rotations.needsRestart(tx, container, news)) {
      ServiceWrites.renew(tx, service, service.spec());
    }
  }

  public T updateLabels(String key, long version, Map<String, String> labels) {
    return host.join(updateLabelsAsync(key, version, labels));
  }

  public CompletionStage<T> updateLabelsAsync(
      String key, long version, Map<String, String> labels) {
    return submitAndShow(
        labels,
        tx -> {
          T present = find(Lookup.TO_CHANGE, tx, key);
          if (present.meta().version() != version) {
            throw ConflictException.outOfSequence(
                kind, present.which().name(), version, present.meta().version());
          }
          return tx.put(relabelled(present, labels));
        });
  }

  public List<String> users(String key) {
    State state = host.view();
    PayloadVersion which = find(Lookup.TO_READ, state, key).which();
    return names(users(state.services(), reference -> Rotations.uses(state, reference, which)));
  }

  public void remove(String key) {
    host.join(removeAsync(key));
  }

  public CompletionStage<@Nullable Void> removeAsync(String key) {
    return host.call(context -> remove(context, key));
  }

  private CompletionStage<@Nullable Void> remove(RequestContext context, String key) {
    return host.submit(
            context,
            tx -> {
              T present = find(Lookup.TO_CHANGE, tx, key);
              List<Service> users =
                  users(
                      ServiceIndex.mayUsePayload(tx, present),
                      reference -> {
                        VersionedPayload used = VersionedNames.payload(tx, reference);
                        return used != null && used.which().equals(present.which());
                      });
              if (!users.isEmpty()) {
                throw new ConflictException(
                    ConflictException.Kind.IN_USE,
                    kind
                        + " '"
                        + present.which().name()
                        + "' is in use by the following "
                        + (users.size() == 1 ? "service: " : "services: ")
                        + String.join(", ", names(users)));
              }
              tx.delete(present.id());
              return present.id();
            })
        .thenAccept(_ -> {});
  }

  private static List<String> names(List<Service> services) {
    return services.stream().map(Service::name).sorted().toList();
  }

  private static List<Service> users(List<Service> candidates, Predicate<PayloadReference> meant) {
    return candidates.stream().filter(service -> ServiceWrites.refersTo(service, meant)).toList();
  }

  public T get(String key) {
    return shown(find(Lookup.TO_READ, host.view(), key));
  }

  public List<T> list() {
    return all(host.view()).stream()
        .sorted(
            Comparator.comparing((T each) -> each.which().name())
                .thenComparingInt(each -> each.which().version()))
        .map(this::shown)
        .toList();
  }
}
