package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Merges a compose file into an earlier one, as the docker CLI does. Mappings are merged by key,
 * ports by published port, mounts by target, and secrets and configs by source. Commands are
 * replaced, and other lists are appended.
 */
final class YamlMerge {
  private static final String SERVICE = "services.*.";
  private static final Set<String> REPLACED =
      Set.of(SERVICE + "command", SERVICE + "entrypoint", SERVICE + "healthcheck.test");
  private static final Set<String> LISTS_OR_ONE =
      Set.of(SERVICE + "env_file", SERVICE + "dns", SERVICE + "dns_search", SERVICE + "tmpfs");

  /** The keys that hold either a list of names, or a mapping from names to settings. */
  private static final Set<String> BY_NAME = Set.of(SERVICE + "depends_on", SERVICE + "networks");

  private final UnaryOperator<String> interpolator;
  private final boolean project;
  private final Map<String, Function<Yaml, String>> identities;

  /**
   * Creates a merger of compose files.
   *
   * @param interpolator substitutes the variables in a text
   * @param project whether a null command in a later file resets the command of the earlier files,
   *     as in Docker Compose
   */
  YamlMerge(UnaryOperator<String> interpolator, boolean project) {
    this.project = project;
    this.interpolator = interpolator;
    this.identities =
        Map.of(
            SERVICE + "ports",
            this::port,
            SERVICE + "volumes",
            this::target,
            SERVICE + "secrets",
            item -> text(item, "source"),
            SERVICE + "configs",
            item -> text(item, "source"));
  }

  /**
   * Returns the result of merging {@code over} into {@code base}. The values of {@code over} take
   * precedence.
   */
  Yaml merge(Yaml base, Yaml over) {
    return merge("", base, over);
  }

  private Yaml merge(String path, Yaml base, Yaml over) {
    if (over instanceof Yaml.Scalar scalar && scalar.isNull()) {
      return project && path.matches("services\\.\\*\\.(command|entrypoint)") ? over : base;
    }
    if (REPLACED.contains(path) || (path.equals(SERVICE + "logging") && otherDriver(base, over))) {
      return over;
    }
    if (path.equals(SERVICE + "build")) {
      base = BuildReader.longForm(base);
      over = BuildReader.longForm(over);
    }
    if (BY_NAME.contains(path) && (base instanceof Yaml.Mapping || over instanceof Yaml.Mapping)) {
      if (Tree.byName(base) instanceof Yaml.Mapping below
          && Tree.byName(over) instanceof Yaml.Mapping above) {
        return mappings(path, below, above);
      }
    }
    if (base instanceof Yaml.Mapping below && over instanceof Yaml.Mapping above) {
      return mappings(path, below, above);
    }
    boolean lists = LISTS_OR_ONE.contains(path) && !isNull(base);
    if (lists || base instanceof Yaml.Sequence || over instanceof Yaml.Sequence) {
      boolean scalars = base instanceof Yaml.Scalar || over instanceof Yaml.Scalar;
      return scalars && !lists ? over : lists(path, items(without(base, over)), items(over), base);
    }
    return over;
  }

  private static boolean isNull(Yaml node) {
    return node instanceof Yaml.Scalar scalar && scalar.isNull();
  }

  private boolean otherDriver(Yaml base, Yaml over) {
    String before = text(base, "driver");
    String after = text(over, "driver");
    return !before.isEmpty() && !after.isEmpty() && !before.equals(after);
  }

  /**
   * Merges the environment variables that two compose files define for one service, so that the
   * later file takes precedence.
   *
   * <p>An {@code env_file} of the later file must override even the {@code environment} of the
   * earlier file. Env files are read only after the merge, so their variables are not known here.
   * The earlier file's variables are therefore kept apart, under the key {@link
   * EnvironmentReader#EARLIER_FILES}.
   */
  private static void stackVariables(
      Map<String, Yaml.Entry> merged, Yaml.Mapping base, Yaml.Mapping over) {
    Yaml.Mapping below = variables(base, over);
    if (!over.entries().containsKey(EnvironmentReader.FILES)) {
      merged.computeIfPresent(
          EnvironmentReader.EARLIER_FILES,
          (key, former) -> below.entries().getOrDefault(key, former));
      return;
    }
    for (String key : EnvironmentReader.KEYS) {
      Yaml.Entry latter = over.entries().get(key);
      merged.remove(key);
      if (latter != null) {
        merged.put(key, latter);
      }
    }
    merged.put(EnvironmentReader.EARLIER_FILES, new Yaml.Entry(base.mark(), below));
  }

  /**
   * Returns the {@code environment} and {@code env_file} entries that a service keeps when one
   * definition is merged over another. The entries come from {@code base}. The parts that the
   * overriding definition {@code over} tags with {@code !override} or {@code !reset} are left out.
   */
  private static Yaml.Mapping variables(Yaml.Mapping base, Yaml.Mapping over) {
    Map<String, Yaml.Entry> left = new LinkedHashMap<>();
    for (String key : EnvironmentReader.KEYS) {
      Yaml.Entry former = base.entries().get(key);
      Yaml.Entry latter = over.entries().get(key);
      if (former != null && (latter == null || latter.below() == Yaml.Below.MERGED)) {
        Yaml value = former.value();
        if (key.equals(EnvironmentReader.EARLIER_FILES) && value instanceof Yaml.Mapping lower) {
          value = variables(lower, over);
        } else if (latter != null) {
          value = without(value, latter.value());
        }
        left.put(key, new Yaml.Entry(former.mark(), value, former.below()));
      }
    }
    return new Yaml.Mapping(base.mark(), left, 1);
  }

  /**
   * Returns a copy of the mapping or {@code NAME=value} list {@code below} without the names that
   * {@code above} removes with {@code !reset}.
   */
  private static Yaml without(Yaml below, Yaml above) {
    if (!(above instanceof Yaml.Mapping mapping)) {
      return below;
    } else if (below instanceof Yaml.Mapping former) {
      Map<String, Yaml.Entry> left = new LinkedHashMap<>(former.entries());
      left.keySet().removeIf(name -> isRemoved(mapping, name));
      return new Yaml.Mapping(former.mark(), left, former.weight());
    } else if (below instanceof Yaml.Sequence list) {
      List<Yaml> left = new ArrayList<>(list.items());
      left.removeIf(item -> isRemoved(mapping, whole(item).split("=", 2)[0]));
      return new Yaml.Sequence(list.mark(), left, list.weight());
    }
    return below;
  }

  private static boolean isRemoved(Yaml.Mapping mapping, String name) {
    Yaml.Entry entry = mapping.entries().get(name);
    return entry != null && entry.below() == Yaml.Below.REMOVED;
  }

  private Yaml mappings(String path, Yaml.Mapping base, Yaml.Mapping over) {
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>(base.entries());
    // In a top-level section such as "services", the keys are names that the user chose.
    boolean named = !path.isEmpty() && path.indexOf('.') < 0;
    over.entries()
        .forEach((key, above) ->
            entries.merge(
                key,
                above,
                (below, _) ->
                    entry(path.isEmpty() ? key : path + "." + (named ? "*" : key), below, above)));
    if (path.equals("services.*")) {
      stackVariables(entries, base, over);
    }
    return new Yaml.Mapping(base.mark(), entries, YamlReader.add(base.weight(), over, over.mark()));
  }

  private Yaml.@Nullable Entry entry(String path, Yaml.Entry below, Yaml.Entry above) {
    return switch (above.below()) {
      case MERGED ->
          new Yaml.Entry(
              above.value() instanceof Yaml.Mapping ? below.mark() : above.mark(),
              merge(path, below.value(), above.value()),
              Yaml.Below.MERGED,
              below.anchored() || above.anchored());
      case REPLACED -> above;
      case REMOVED -> null;
    };
  }

  private Yaml lists(String path, List<Yaml> base, List<Yaml> over, Yaml first) {
    Function<Yaml, String> identity = identities.getOrDefault(path, YamlMerge::whole);
    Map<String, Yaml> merged = new LinkedHashMap<>();
    // Gives duplicate items of the same file distinct keys, so that they survive the merge and can
    // be reported as errors later.
    base.forEach(item -> merged.put(free(merged, identity.apply(item)), item));
    Set<String> before = Set.copyOf(merged.keySet());
    for (Yaml item : over) {
      String name = identity.apply(item);
      merged.put(before.contains(name) ? name : free(merged, name), item);
    }
    long weight = 1;
    for (Yaml item : merged.values()) {
      weight = YamlReader.add(weight, item, item.mark());
    }
    return new Yaml.Sequence(first.mark(), List.copyOf(merged.values()), weight);
  }

  private static String free(Map<String, Yaml> taken, String name) {
    return taken.containsKey(name) ? name + "\n" + taken.size() : name;
  }

  private static String whole(Yaml item) {
    return item instanceof Yaml.Scalar scalar ? scalar.text() : "\n" + item.mark();
  }

  /**
   * Returns the node as a list. A scalar becomes a list of one item, and a mapping becomes a list
   * of {@code name=value} items.
   */
  private static List<Yaml> items(Yaml node) {
    if (node instanceof Yaml.Sequence sequence) {
      return sequence.items();
    }
    if (!(node instanceof Yaml.Mapping mapping)) {
      return List.of(node);
    }
    List<Yaml> items = new ArrayList<>();
    mapping.forEach((key, entry) -> {
      String name = key.replace("$", "$$");
      boolean valued = entry.value() instanceof Yaml.Scalar scalar && !scalar.isNull();
      String text = valued ? name + "=" + ((Yaml.Scalar) entry.value()).text() : name;
      items.add(new Yaml.Scalar(entry.mark(), text, false));
    });
    return items;
  }

  /**
   * Returns the text of a scalar item, or the text under {@code key} of a mapping item, with
   * variables substituted. Returns an empty string if there is no such text.
   */
  private String text(Yaml item, String key) {
    Yaml value =
        item instanceof Yaml.Mapping mapping && mapping.entries().containsKey(key)
            ? mapping.entries().get(key).value()
            : item;
    return value instanceof Yaml.Scalar scalar ? interpolator.apply(scalar.text()) : "";
  }

  private String port(Yaml item) {
    if (item instanceof Yaml.Mapping) {
      String protocol = text(item, "protocol");
      String published = text(item, "published");
      return (published.isEmpty() ? "to " + text(item, "target") : published)
          + "/"
          + (protocol.isEmpty() ? "tcp" : protocol.toLowerCase(Locale.ROOT));
    }
    String text = text(item, "");
    int slash = text.indexOf('/');
    String protocol = slash < 0 ? "tcp" : text.substring(slash + 1).toLowerCase(Locale.ROOT);
    String[] parts = (slash < 0 ? text : text.substring(0, slash)).split(":", -1);
    String published = parts.length == 1 ? "to " + parts[0] : parts[parts.length - 2];
    return published + "/" + protocol;
  }

  private String target(Yaml item) {
    if (item instanceof Yaml.Mapping) {
      return text(item, "target");
    }
    List<String> parts = MountParts.split(text(item, ""), _ -> false);
    return parts.get(parts.size() == 1 ? 0 : 1);
  }
}
