package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Translates a file that was written for {@code docker compose} into an equivalent stack file, so
 * that {@link StackReader} can read both kinds.
 */
final class ProjectTranslation {
  private static final Pattern RESTART =
      Pattern.compile("no|false|always|unless-stopped|on-failure(?::([0-9]{1,9}))?");

  /**
   * The restart delay for services with a {@code restart} key. It is short because a Docker Engine
   * restarts a container almost immediately.
   */
  private static final String RESTART_DELAY = "500ms";

  /**
   * The interval between health checks while a task starts, unless the file sets {@code
   * start_interval}.
   */
  private static final String START_INTERVAL = "500ms";

  private static final String DEFAULT_INTERVAL = "30s";

  /** Pairs of a Compose service key and the path of the equivalent key in a stack file. */
  private static final List<List<String>> MOVED =
      List.of(
          List.of("scale", "deploy.replicas"),
          List.of("cpus", "deploy.resources.limits.cpus"),
          List.of("mem_limit", "deploy.resources.limits.memory"),
          List.of("pids_limit", "deploy.resources.limits.pids"));

  private final ReadContext reading;
  private final Map<String, Yaml> services;
  private final Set<String> profiles;

  /** For each service, the aliases that the {@code links} of other services give it. */
  private final Map<String, List<Yaml>> linkNames = new HashMap<>();

  private ProjectTranslation(Yaml root, ReadContext reading) {
    this.reading = reading;
    this.services = Tree.entries(Tree.get(root, "services"));

    this.profiles = new TreeSet<>(requestedProfiles(reading));
    for (String selected : reading.options().services()) {
      profiles.addAll(profilesOf(services.get(selected)));
    }
    for (Yaml service : services.values()) {
      for (Yaml link : Tree.items(Tree.get(service, "links"))) {
        String[] names = Tree.text(link).split(":", 2);
        linkNames
            .computeIfAbsent(names[0], _ -> new ArrayList<>())
            .add(Tree.scalar(link.mark(), names[names.length - 1]));
      }
    }
  }

  static Yaml toStack(Yaml file, ReadContext reading) {
    Yaml whole = Tree.without(new ProjectImports(reading).resolve(file), "version", "name");
    new ProjectTranslation(whole, reading).checkProfiles(whole);

    Yaml root = ServiceSelection.apply(whole, reading);
    ProjectTranslation project = new ProjectTranslation(root, reading);
    root = Tree.withEach(root, "services", project::service);
    Set<String> kept = Tree.entries(Tree.get(root, "services")).keySet();
    Tree.entries(Tree.get(whole, "services")).keySet().stream()
        .filter(name -> !kept.contains(name))
        .forEach(name -> reading.omitted().add(reading.fullName(name)));
    return ServiceSelection.withoutUnused(project.withoutDots(root, "services"), reading);
  }

  private static Collection<String> requestedProfiles(ReadContext reading) {
    return reading.options().profiles().isEmpty()
        ? List.of(reading.variables().getOrDefault("COMPOSE_PROFILES", "").split(" *, *", -1))
        : reading.options().profiles();
  }

  /**
   * Renames the services that are the keys of the mapping under {@code key}, so that their names
   * contain no dots. Their former names remain as aliases.
   */
  private Yaml withoutDots(Yaml node, String key) {
    Yaml section = Tree.get(node, key);
    if (section == null) {
      return node;
    }
    Yaml renamed = section;
    for (Map.Entry<String, Yaml> entry : Tree.entries(section).entrySet()) {
      String name = ComposeProject.serviceName(entry.getKey());
      if (!name.equals(entry.getKey()) && Tree.get(renamed, name) == null) {
        renamed = Tree.with(Tree.without(renamed, entry.getKey()), entry.getValue(), name);
      }
    }
    return renamed.equals(section) ? node : Tree.with(node, renamed, key);
  }

  private void checkProfiles(Yaml root) {
    Set<String> known = new TreeSet<>();
    services.values().forEach(service -> known.addAll(profilesOf(service)));
    for (String profile : new TreeSet<>(profiles)) {
      if (!profile.matches("\\*?") && !known.contains(profile)) {
        reading.warn(
            root.mark(),
            "profiles",
            "no service has the profile '" + profile + "'; the file has the profiles " + known);
      }
    }
  }

  private List<String> profilesOf(@Nullable Yaml service) {
    return Tree.items(Tree.get(service, "profiles")).stream()
        .map(profile -> reading.interpolateQuietly(profile))
        .toList();
  }

  private boolean isEnabled(String name) {
    Yaml service = services.get(name);
    return service != null && isEnabled(service);
  }

  private boolean isEnabled(Yaml service) {
    List<String> own = profilesOf(service);
    return own.isEmpty() || profiles.contains("*") || own.stream().anyMatch(profiles::contains);
  }

  private @Nullable Yaml service(String name, Yaml written) {
    if (!isEnabled(written)) {
      return null;
    }
    Yaml service = new SharedNamespaces(services, reading).translate(name, written);
    for (String key : List.of("command", "entrypoint")) {
      if (Tree.get(service, key) instanceof Yaml.Scalar value && value.isNull()) {
        // Removes a command or entrypoint that is set to null, because null means that the image's
        // default applies.
        service = Tree.without(service, key);
      }
    }
    if (reading.options().containers() && Tree.get(service, ProgramReader.KEY) == null) {
      service = withoutModes(service);
    }
    Yaml build = Tree.get(service, "build");
    if (build != null && Tree.get(service, "image") == null) {
      String image = (reading.options().stackName() + "-" + name).toLowerCase(Locale.ROOT);
      service = Tree.with(service, Tree.scalar(build.mark(), image), "image");
      service = Tree.with(service, Tree.scalar(build.mark(), ""), BuildReader.UNNAMED);
    }
    for (List<String> move : MOVED) {
      Yaml value = Tree.get(service, move.get(0));
      if (value != null) {
        String[] path = move.get(1).split("\\.");
        String text = reading.interpolateQuietly(value);
        // Compose takes a limit of 0 as absent.
        if ((move.get(0).equals("scale") || differ(text, "0"))
            && differ(text, reading.interpolateQuietly(service, path))) {
          new Value(reading, value, "services." + name + "." + move.get(0))
              .reject(
                  Code.CONTRADICTION,
                  "",
                  move.get(0) + " differs from " + move.get(1) + "; remove one of them");
        }
        service = Tree.withDefault(service, value, path);
        service = Tree.without(service, move.get(0));
      }
    }
    service = health(aliases(name, dependencies(name, restart(name, service))));
    return Tree.without(withoutDots(service, "depends_on"), "restart");
  }

  /** Checks whether two texts are different numbers or sizes. An empty text differs from none. */
  private static boolean differ(String one, String other) {
    try {
      return (one + other).matches("[0-9.]+")
          ? Double.parseDouble(one) != Double.parseDouble(other)
          : Quantities.bytes(one) != Quantities.bytes(other);
    } catch (IllegalArgumentException emptyOrMalformed) {
      return false;
    }
  }

  /** Removes the modes that Compose ignores, and that would multiply the containers of a test. */
  private Yaml withoutModes(Yaml service) {
    Yaml deploy = Tree.get(service, "deploy");
    if (deploy == null) {
      return service;
    }
    String mode = reading.interpolateQuietly(deploy, "mode");
    if (mode.startsWith("global")) {
      deploy =
          Tree.with(
              deploy, Tree.scalar(deploy.mark(), mode.replace("global", "replicated")), "mode");
    }
    return Tree.with(service, Tree.without(deploy, "endpoint_mode"), "deploy");
  }

  private Yaml restart(String name, Yaml service) {
    Yaml key = Tree.get(service, "restart");
    if (key == null || Tree.get(service, "deploy", "restart_policy") != null) {
      return service;
    }
    Matcher word = RESTART.matcher("");
    String condition =
        new Value(reading, key, "services." + name + ".restart")
            .parse(text -> {
              if (!word.reset(text.isEmpty() ? "no" : text).matches()) {
                throw new IllegalArgumentException(
                    "is not known; write one of no, always, on-failure, unless-stopped");
              }
              return text.startsWith("on-")
                  ? "on-failure"
                  : text.matches("no|false|") ? "none" : "any";
            });
    if (condition == null) {
      return service;
    }
    Mark at = key.mark();
    Yaml policy = Tree.with(Tree.mapping(at), Tree.scalar(at, condition), "condition");
    policy = Tree.with(policy, Tree.scalar(at, RESTART_DELAY), "delay");
    String attempts = Objects.requireNonNullElse(word.group(1), "0");
    policy = Tree.with(policy, Tree.scalar(at, attempts), "max_attempts");
    return Tree.with(service, policy, "deploy", "restart_policy");
  }

  private Yaml dependencies(String name, Yaml service) {
    Yaml written = Tree.get(service, "depends_on");
    Yaml all = written == null ? service : Tree.with(service, Tree.byName(written), "depends_on");
    for (Yaml link : Tree.items(Tree.get(service, "links"))) {
      all = SharedNamespaces.dependingOn(all, Tree.text(link).split(":", 2)[0], link.mark());
    }
    String optional =
        Tree.entries(Tree.get(all, "depends_on")).entrySet().stream()
            .filter(entry -> isOptional(entry.getValue()) && isEnabled(entry.getKey()))
            .map(entry -> reading.fullName(entry.getKey()))
            .sorted()
            .collect(Collectors.joining(","));
    if (!optional.isEmpty()) {
      all = Tree.withLabel(all, ComposeProject.OPTIONAL_LABEL, optional, "deploy", "labels");
    }
    return Tree.withEach(all, "depends_on", (other, how) -> dependency(name, other, how));
  }

  private boolean isOptional(Yaml dependency) {
    return reading.interpolateQuietly(dependency, "required").equalsIgnoreCase("false");
  }

  private @Nullable Yaml dependency(String name, String other, Yaml how) {
    Yaml wanted = services.get(other);
    if (wanted != null && isEnabled(wanted)) {
      return how;
    }
    if (!isOptional(how)) {
      new Value(reading, how, "services." + name + ".depends_on." + other)
          .fault(
              Code.UNKNOWN_REFERENCE,
              other,
              "service '"
                  + Value.shorten(other)
                  + (wanted == null
                      ? "' is not defined; write one of " + services.keySet()
                      : "' is not enabled; enable one of its profiles " + profilesOf(wanted))
                  + ", or add required: false");
    }
    return null;
  }

  /**
   * Adds the service's {@code container_name}, {@code hostname} and link names as aliases on all of
   * its networks, because Compose makes a container resolvable by these names.
   */
  private Yaml aliases(String name, Yaml service) {
    List<Yaml> names = new ArrayList<>(linkNames.getOrDefault(name, List.of()));
    names.addAll(Tree.items(Tree.get(service, "container_name")));
    names.addAll(Tree.items(Tree.get(service, "hostname")));
    if (name.contains(".")) {
      names.add(Tree.scalar(service.mark(), name));
    }
    names.removeIf(alias -> !reading.interpolateQuietly(alias).matches("[\\w.-]+"));
    if (names.isEmpty()) {
      return service;
    }
    Yaml written = Tree.get(service, "networks");
    Yaml networks = written == null ? Tree.mapping(service.mark()) : Tree.byName(written);
    if (Tree.entries(networks).isEmpty()) {
      networks = Tree.with(networks, Tree.mapping(service.mark()), Definitions.DEFAULT_NETWORK);
    }
    return Tree.withEach(
        Tree.with(service, networks, "networks"),
        "networks",
        (_, settings) -> {
          reading.countGenerated(new Value(reading, settings, "services." + name), names.size());
          List<Yaml> all = new ArrayList<>(Tree.items(Tree.get(settings, "aliases")));
          all.addAll(names);
          return Tree.with(settings, Tree.sequence(settings.mark(), all), "aliases");
        });
  }

  /**
   * Adds defaults for {@code start_period} and {@code start_interval} to a service's health check,
   * so that a task is found healthy sooner. A Docker Engine would wait a full {@code interval}
   * before the first check. With these defaults, that first interval is a start period in which
   * checks run frequently.
   */
  private Yaml health(Yaml service) {
    Yaml check = Tree.get(service, "healthcheck");
    if (check == null || Tree.get(check, "test") == null) {
      return service;
    } else if (reading.interpolateQuietly(check, "disable").equalsIgnoreCase("true")) {
      return Tree.with(service, Tree.without(check, "test"), "healthcheck");
    }
    Yaml interval =
        Objects.requireNonNullElse(
            Tree.get(check, "interval"), Tree.scalar(check.mark(), DEFAULT_INTERVAL));
    check = Tree.withDefault(check, interval, "start_period");
    check = Tree.withDefault(check, Tree.scalar(check.mark(), START_INTERVAL), "start_interval");
    return Tree.with(service, check, "healthcheck");
  }
}
