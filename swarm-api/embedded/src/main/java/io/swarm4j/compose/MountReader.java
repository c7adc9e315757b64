package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.ENGINE;
import static io.swarm4j.compose.Vocabulary.Treatment.OF_COMPOSE;
import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.SKIPPED;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.MountBuilder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the mounts of a service from its {@code volumes} key, in both the short and the long
 * syntax, and from its {@code tmpfs} key.
 *
 * <p>Named volumes are looked up in the file's top-level {@link Definitions}, and relative host
 * paths are made absolute. A mount option that is valid elsewhere but unavailable in a swarm is
 * dropped with a warning. A completely unknown option of a volume is an error, because a typo such
 * as {@code r0} would otherwise mount the volume writable. An instance is used for one compose
 * file, on the thread that reads the file.
 */
final class MountReader {
  private static final String CREATE_SOURCE = "create_host_path";

  static final Vocabulary BIND =
      Vocabulary.of("propagation")
          .open()
          .unsupported("recursive")
          .treat(
              SKIPPED, READ, CREATE_SOURCE, "the host path must exist on the node; remove the key")
          .treat(OF_COMPOSE, ENGINE, "selinux", "SELinux labels are not supported; remove the key");
  static final Vocabulary VOLUME = Vocabulary.of("nocopy subpath").open().unsupported("labels");
  static final Vocabulary TMPFS = Vocabulary.of("size mode").open();
  static final Vocabulary LONG =
      Vocabulary.of("type source target read_only consistency bind volume tmpfs")
          .unsupported("image")
          .section("bind", BIND)
          .section("volume", VOLUME)
          .section("tmpfs", TMPFS);
  private static final Map<String, MountType> TYPES = Value.words(MountType.class);
  private static final Map<String, String> PROPAGATIONS =
      Value.words("shared", "rshared", "slave", "rslave", "private", "rprivate");
  private static final Set<String> WITHOUT_EFFECT =
      Set.of("z", "Z", "cached", "delegated", "consistent");

  /**
   * Mount options that container engines or the {@code mount} command accept, but that the Engine
   * API cannot express for a service. They are dropped with a warning.
   */
  private static final Set<String> ENGINE_ONLY_OPTIONS =
      Set.of(
          "exec noexec suid nosuid dev nodev atime noatime diratime nodiratime relatime norelatime strictatime sync async copy bind rbind U O"
              .split(" "));

  private final Definitions definitions;

  MountReader(Definitions definitions) {
    this.definitions = definitions;
  }

  List<Placed<Mount>> read(ComposeFields service) {
    Map<Mount, Value> mounts = new LinkedHashMap<>();
    for (Value item : service.list("volumes")) {
      MountBuilder builder = item.isMapping() ? longForm(item) : shortForm(item);
      if (builder != null) {
        add(mounts, builder, item);
      }
    }
    Value tmpfs = service.get("tmpfs");
    if (tmpfs != null) {
      for (Value item : tmpfs.listOrOne()) {
        MountBuilder builder = tmpfs(item);
        if (builder != null) {
          add(mounts, builder, item);
        }
      }
    }
    return Placed.all(mounts);
  }

  private static void add(Map<Mount, Value> mounts, MountBuilder builder, Value item) {
    String target = builder.target();
    if (target != null
        && !target.startsWith("/")
        && !target.startsWith("{{")
        && !MountParts.isWindows(target)) {
      String message =
          "target '" + Value.shorten(target) + "' is not an absolute path; begin it with /";
      if (builder.type() == MountType.TMPFS) {
        item.rejectInProject(Code.INVALID, target, message);
      } else {
        item.fault(Code.INVALID, target, message);
      }
      return;
    }
    Placed.add(mounts, item.build(builder::build), item);
  }

  private @Nullable MountBuilder shortForm(Value item) {
    String text = item.text();
    if (text == null) {
      return null;
    }
    List<String> parts = MountParts.split(text, definitions.volumes()::containsKey);
    if (parts.size() > 3 || parts.contains("")) {
      item.fault(
          Code.INVALID,
          text,
          "'" + Value.shorten(text) + "' is not a mount; write [source:]target[:options]");
      return null;
    }
    MountBuilder builder = MountBuilder.builder().type(MountType.VOLUME);
    builder.target(parts.get(parts.size() == 1 ? 0 : 1));
    if (parts.size() > 1 && MountParts.isHostPath(parts.getFirst())) {
      hostPath(item, parts.getFirst(), builder.type(MountType.BIND), true);
    } else if (parts.size() > 1 && !named(item, parts.getFirst(), builder)) {
      return null;
    }
    if (parts.size() == 3) {
      options(item, parts.get(2), builder);
    }
    return builder;
  }

  private static void options(Value item, String options, MountBuilder builder) {
    for (String written : options.split(",", -1)) {
      boolean known = WITHOUT_EFFECT.contains(written) || ENGINE_ONLY_OPTIONS.contains(written);
      String option = known ? written : written.toLowerCase(Locale.ROOT);
      if (PROPAGATIONS.containsKey(option)) {
        builder.propagation(option);
      } else if (option.equals("ro")) {
        builder.readOnly(true);
      } else if (option.equals("nocopy")) {
        builder.noCopy(true);
      } else if (option.matches("[zZ]")
          && item.reading().isProject()
          && builder.type() == MountType.BIND) {
        builder.options(List.of(option));
        item.needs(
            Need.CONTAINER, "mount option '" + option + "' has no effect without a container");
      } else if (WITHOUT_EFFECT.contains(option)) {
        item.warn("mount option '" + option + "' has no effect in a swarm");
      } else if (ENGINE_ONLY_OPTIONS.contains(option)) {
        item.drop(
            Code.INVALID,
            option,
            "mount option '" + option + "' is not known in a swarm; leave it out");
      } else if (written.equals("r") && item.reading().isForTest()) {
        // Compose ignores this option, so files that mean ro by it are in use.
        item.drop(
            Code.INVALID,
            option,
            "mount option 'r' has no effect, so the mount is writable; write ro to make it read-only");
      } else if (!option.equals("rw")) {
        item.fault(
            Code.INVALID,
            option,
            "mount option '"
                + Value.shorten(option)
                + "' is not known; write ro, rw, nocopy or a propagation such as rshared");
      }
    }
  }

  /**
   * Sets the source of a bind mount. A relative path is resolved against the folder of the file.
   *
   * @param creates whether a swarm with {@code docker()} may create a missing source
   */
  private static void hostPath(Value item, String source, MountBuilder builder, boolean creates) {
    ReadContext reading = item.reading();
    boolean isRelative = !source.startsWith("/") && !MountParts.isWindows(source);
    try {
      boolean isConfined = reading.options().confinedTo().isPresent();
      if (isConfined && !isRelative) {
        throw new IllegalArgumentException(
            "is a path of the host; mount a file below the project's folder, or a named volume");
      }
      String path = isRelative ? item.resolve(source).toString() : source;
      builder.source(path);
      if (isConfined) {
        return; // MountCopies replaces the mount.
      } else if (creates && isRelative && reading.isProject()) {
        reading.folders().add(path);
      } else if (!creates
          && reading.options().containers()
          && java.nio.file.Files.notExists(Path.of(path))) {
        item.fault(
            Code.MISSING,
            source,
            "'"
                + Value.shorten(source)
                + "' does not exist; create it, or remove "
                + CREATE_SOURCE);
      }
    } catch (IllegalArgumentException refused) {
      item.fault(Code.INVALID, source, "'" + Value.shorten(source) + "' " + refused.getMessage());
    }
  }

  private boolean named(Value item, String key, MountBuilder builder) {
    Definition<VolumeReader.Settings> volume =
        definitions.use(
            definitions.volumes(),
            "volume",
            key,
            item,
            () ->
                "add 'volumes: {" + Value.shorten(key) + ": }', or begin a host path with / or ./");
    if (volume == null) {
      return false;
    }
    builder.source(volume.name());
    VolumeReader.Settings settings = volume.spec();
    if (volume.external() && item.reading().isProject()) {
      item.reading()
          .needs(
              Need.VOLUME,
              new ComposeFault(
                  volume.mark(),
                  Code.UNKNOWN_REFERENCE,
                  "volumes." + key,
                  volume.name(),
                  "the external volume '"
                      + volume.name()
                      + "' does not exist; create it with docker volume create, or remove 'external' so that the stack creates it"));
    } else if (settings != null
        && settings.options().containsKey("device")
        && item.reading().options().confinedTo().isPresent()) {
      item.fault(
          Code.UNSUPPORTED,
          key,
          "the volume '"
              + Value.shorten(key)
              + "' names a device or folder of the host; remove its driver_opts");
    } else if (settings != null) {
      item.reading()
          .countGenerated(
              item, (settings.options().size() + settings.labels().size()) * Limits.PER_OBJECT);
      builder.driverOptions(settings.options()).labels(settings.labels());
      Optional.ofNullable(settings.driver()).ifPresent(builder::driver);
    }
    return true;
  }

  private @Nullable MountBuilder longForm(Value item) {
    ComposeFields fields = ComposeFields.of(item, LONG);
    fields.required("type", "write bind, volume or tmpfs");
    MountType type = fields.map("type", value -> value.oneOf(TYPES));
    String target = fields.required("target", "write an absolute path inside the task");
    String source = fields.text("source");
    MountBuilder builder = MountBuilder.builder().readOnly(fields.bool("read_only"));
    if (fields.has("consistency")) {
      fields.at("consistency").warn("consistency has no effect in a swarm");
    }
    ComposeFields bind = fields.child("bind", BIND);
    bind.ifPresent("propagation", value -> value.oneOf(PROPAGATIONS), builder::propagation);
    bind.ifPresent(
        "selinux",
        value -> value.oneOf(Map.of("z", List.of("z"), "Z", List.of("Z"))),
        builder::options);
    ComposeFields volume = fields.child("volume", VOLUME);
    builder.noCopy(volume.bool("nocopy"));
    volume.ifPresent("subpath", Value::textIfAny, builder::subpath);
    ComposeFields tmpfs = fields.child("tmpfs", TMPFS);
    tmpfs.ifPresent("size", Value::bytes, builder::tmpfsBytes);
    tmpfs.ifPresent("mode", GrantReader::mode, builder::tmpfsMode);
    if (type == null || target == null) {
      return null;
    }
    String own = type.name().toLowerCase(Locale.ROOT);
    for (Value foreign :
        fields.others("type", "source", "target", "read_only", "consistency", own)) {
      foreign.fault(
          Code.CONTRADICTION,
          "",
          "the key does not belong to a mount of type " + own + "; remove it");
    }
    builder.type(type).target(target);
    if (source == null) {
      return builder;
    }
    if (type == MountType.VOLUME) {
      return named(fields.at("source"), source, builder) ? builder : null;
    }
    if (type == MountType.BIND) {
      hostPath(
          fields.at("source"),
          source,
          builder,
          !bind.has(CREATE_SOURCE) || bind.bool(CREATE_SOURCE));
    } else {
      Definition<VolumeReader.Settings> cluster =
          type == MountType.CLUSTER ? definitions.volumes().get(source) : null;
      builder.source(cluster == null ? source : cluster.name());
    }
    return builder;
  }

  /** Reads one entry of {@code tmpfs}, such as {@code /run} or {@code /run:size=64m,mode=1777}. */
  private static @Nullable MountBuilder tmpfs(Value item) {
    String text = item.text();
    if (text == null) {
      return null;
    }
    int colon = text.indexOf(':');
    MountBuilder builder =
        MountBuilder.builder()
            .type(MountType.TMPFS)
            .target(colon < 0 ? text : text.substring(0, colon));
    String options = colon < 0 ? "" : text.substring(colon + 1);
    item.reading()
        .countGenerated(item, options.chars().filter(c -> c == ',').count() * Limits.PER_OBJECT);
    boolean applies = item.reading().isProject();
    // In the fields of a mount, 0 means the default. As an option, it means no limit or no access.
    List<String> unknown =
        Stream.of(options.split(","))
            .filter(option ->
                (applies && option.matches("(size|mode)=0+"))
                    || (!option.isEmpty() && !tmpfsOption(option, builder)))
            .toList();
    if (!unknown.isEmpty()) {
      builder.options(applies ? unknown : List.of());
      item.needs(
          applies ? Need.CONTAINER : Need.COMPOSE,
          "'"
              + Value.shorten(String.join(",", unknown))
              + "' is not known as a tmpfs option; write size=64m, mode=1777, ro or rw");
    }
    return builder;
  }

  private static boolean tmpfsOption(String option, MountBuilder builder) {
    try {
      if (option.startsWith("size=")) {
        builder.tmpfsBytes(Quantities.bytes(option.substring("size=".length())));
      } else if (option.startsWith("mode=")) {
        builder.tmpfsMode(Quantities.mode("0" + option.substring("mode=".length())));
      } else if (option.equals("ro")) {
        builder.readOnly(true);
      } else {
        return option.equals("rw");
      }
      return true;
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
