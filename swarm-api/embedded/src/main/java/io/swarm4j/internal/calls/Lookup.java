package io.swarm4j.internal.calls;

import io.swarm4j.model.Config;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ServiceNames;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds objects as Docker does: by full id, then by name, then by unique id prefix. */
public enum Lookup {
  TO_READ(1),

  /**
   * The lookup for a call that changes an object or runs a command. A short name such as {@code db}
   * can be the beginning of another object's random id, so it never counts as a prefix.
   */
  TO_CHANGE(4);

  private final int shortestPrefix;

  Lookup(int shortestPrefix) {
    this.shortestPrefix = shortestPrefix;
  }

  public Service service(State state, String key) {
    Service meant = byId(key, id -> state.service(ServiceId.parse(id)));
    if (meant == null || meant.isRemoved()) {
      meant = state.serviceNamed(key);
    }
    if (meant != null) {
      return meant; // The id or name matched, so skip the scan of all services.
    }
    try {
      return find(
          "service",
          key,
          state.services().stream().filter(service -> !service.isRemoved()).toList(),
          Service::name);
    } catch (NotFoundException missing) {
      List<String> inStacks =
          ServiceNames.matching(state, key).stream().map(Service::name).sorted().toList();
      throw inStacks.isEmpty()
          ? missing
          : new NotFoundException(
              missing.getMessage()
                  + "; the service of a stack has the stack's prefix, so write "
                  + String.join(" or ", inStacks));
    }
  }

  /**
   * Finds a service like {@link #service}, but also accepts a name without its stack prefix if that
   * name is unique. Requests that write must not use this looser lookup.
   */
  public Service serviceOfAnyStack(State state, String key) {
    List<Service> named = ServiceNames.matching(state, key);
    return named.size() == 1 ? named.getFirst() : service(state, key);
  }

  /**
   * Returns the task in the slot that a key such as {@code web.2} names, or null if the key is not
   * a slot of an existing service. The stack prefix of the service name may be omitted.
   *
   * @throws NotFoundException if the service exists but the slot has no task
   */
  public @Nullable Task taskInSlot(State state, String key) {
    int dot = key.indexOf('.');
    if (dot < 0 || state.serviceNamed(key) != null) {
      return null;
    }
    String name;
    try {
      name = serviceOfAnyStack(state, key.substring(0, dot)).name() + key.substring(dot);
    } catch (NotFoundException noService) {
      return null; // The caller's error then quotes all of key, not its prefix.
    }
    Task task = taskNamed(state, name);
    if (task == null) {
      throw NotFoundException.of("slot", key);
    }
    return task;
  }

  public Node node(State state, String key) {
    Node meant =
        state.confinedTo().isEmpty() ? byId(key, id -> state.node(NodeId.parse(id))) : null;
    return meant != null ? meant : find("node", key, state.nodes(), Node::hostname);
  }

  public Network network(State state, String key) {
    Network meant = byId(key, id -> state.network(NetworkId.parse(id)));
    if (meant == null) {
      meant = state.networkNamed(key);
    }
    if (meant != null) {
      return meant;
    }
    return find("network", key, state.networks(), Network::name);
  }

  public Task task(State state, String key) {
    Task meant = taskWithId(state, key);
    if (meant == null) {
      meant = taskNamed(state, key);
    }
    if (meant != null) {
      return meant;
    }
    return find("task", key, state.tasks(), task -> task.id().toString());
  }

  /**
   * Returns the task for a name of the form {@code service.slot} or {@code service.slot.id}, or
   * null if there is no such task.
   */
  private static @Nullable Task taskNamed(State state, String name) {
    int first = name.indexOf('.');
    if (first < 0) {
      return null;
    }
    int last = name.lastIndexOf('.');
    Task exact = taskWithId(state, name.substring(last + 1));
    if (exact != null) {
      return state.nameOf(exact).equalsIgnoreCase(name.substring(0, last)) ? exact : null;
    }
    Service service = state.serviceNamed(name.substring(0, first));
    if (service == null) {
      return null;
    }
    return slots(state, service, name.substring(first + 1)).stream()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
        .max(
            Comparator.comparing(
                    (Task task) -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
                .thenComparingLong(Task::generation))
        .orElse(null);
  }

  /**
   * Returns the slots that {@code key} names. The key is a slot number, or the id or host name of a
   * node if the service is global.
   */
  private static List<SlotKey> slots(State state, Service service, String key) {
    if (!service.spec().mode().isGlobal()) {
      return key.matches("[0-9]{1,9}")
          ? List.of(new SlotKey.Numbered(Integer.parseInt(key)))
          : List.of();
    }
    return state.nodes().stream()
        .filter(node -> node.hostname().equalsIgnoreCase(key) || node.id().toString().equals(key))
        .<SlotKey>map(node -> new SlotKey.OnNode(node.id()))
        .toList();
  }

  /** Returns the task with the given full id, or null if there is no such task. */
  public static @Nullable Task taskWithId(State state, String id) {
    return byId(id, whole -> state.task(TaskId.parse(whole)));
  }

  public Secret secret(State state, String key) {
    Secret exact = VersionedNames.secret(state, key);
    return exact != null
        ? exact
        : find("secret", key, state.secrets(), secret -> secret.id().toString());
  }

  public Config config(State state, String key) {
    Config exact = VersionedNames.config(state, key);
    return exact != null
        ? exact
        : find("config", key, state.configs(), config -> config.id().toString());
  }

  public Volume volume(List<Volume> all, String key) {
    Volume named = VolumeCatalog.named(all, Objects.requireNonNull(key, "name or id"));
    return named != null ? named : find("volume", key, all, each -> each.id().toString());
  }

  private static <T> @Nullable T byId(String key, Function<String, @Nullable T> find) {
    Objects.requireNonNull(key, "name or id");
    try {
      return key.length() == Id.TEXT_LENGTH ? find.apply(key) : null;
    } catch (InvalidSpecException aName) {
      return null;
    }
  }

  private <T extends StoreObject> T find(
      String kind, String key, List<T> candidates, Function<T, String> name) {
    Objects.requireNonNull(key, "name or id");
    List<Predicate<T>> rules =
        List.of(
            each -> key.length() == Id.TEXT_LENGTH && each.id().toString().equals(key),
            each -> name.apply(each).equalsIgnoreCase(key),
            each -> key.length() >= shortestPrefix && each.id().toString().startsWith(key));
    for (Predicate<T> rule : rules) {
      List<T> matches = candidates.stream().filter(rule).toList();
      if (matches.size() == 1) {
        return matches.getFirst();
      } else if (matches.size() > 1) {
        throw new ConflictException(
            ConflictException.Kind.AMBIGUOUS,
            kind
                + " "
                + key
                + " is ambiguous ("
                + matches.size()
                + " matches found); give more characters of the id");
      }
    }
    throw NotFoundException.of(kind, key);
  }
}
