package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.MountBuilder;
import java.util.List;

/** Converts between the model's mounts and the Engine API's {@code Mount}. */
final class MountJson {
  private static final List<String> BIND_OPTIONS =
      List.of("NonRecursive", "CreateMountpoint", "ReadOnlyNonRecursive", "ReadOnlyForceRecursive");

  private MountJson() {}

  @SuppressWarnings("NullAway") // Builders of other modules do not declare nullable parameters.
  static Mount read(Fields fields) {
    MountBuilder mount = MountBuilder.builder();
    mount
        .type(fields.constant("Type", MountType.VOLUME))
        .source(fields.text("Source"))
        .target(fields.text("Target", ""))
        .readOnly(fields.flag("ReadOnly"));
    fields.requireOneOf("Consistency", "default", "consistent", "cached", "delegated");
    fields.object(
        "BindOptions",
        bind ->
            mount
                .propagation(bind.text("Propagation"))
                .options(BIND_OPTIONS.stream().filter(bind::flag).toList()));
    fields.object(
        "VolumeOptions",
        volume -> {
          mount
              .noCopy(volume.flag("NoCopy"))
              .labels(volume.map("Labels"))
              .subpath(volume.text("Subpath"));
          volume.object(
              "DriverConfig",
              driver -> mount.driver(driver.text("Name")).driverOptions(driver.map("Options")));
          return mount;
        });
    fields.object(
        "TmpfsOptions",
        tmpfs ->
            mount
                .tmpfsBytes(tmpfs.number("SizeBytes"))
                .tmpfsMode(tmpfs.integer("Mode"))
                .options(
                    tmpfs.lists("Options").stream()
                        .map(words -> String.join("=", words))
                        .toList()));
    fields.rejectIfSet(
        "ImageOptions", "services cannot mount images, as in Docker; use a volume or a bind mount");
    return mount.build();
  }

  /**
   * Converts a tmpfs option, written as {@code name} or {@code name=value}, to a JSON array with
   * one or two elements.
   */
  private static ArrayNode words(String option) {
    return Json.list(List.of(option.split("=", 2)), Json::text);
  }

  static ObjectNode write(Mount mount) {
    ObjectNode node = Json.object().put("Type", Constants.text(mount.type()));
    Json.putText(node, "Source", mount.source());
    node.put("Target", mount.target());
    Json.putTrue(node, "ReadOnly", mount.readOnly());
    boolean tmpfs = mount.type() == MountType.TMPFS;
    if (mount.propagation() != null || (!tmpfs && !mount.options().isEmpty())) {
      ObjectNode bind = node.putObject("BindOptions");
      Json.putText(bind, "Propagation", mount.propagation());
      mount.options().forEach(option -> bind.put(option, true));
    }
    boolean driver = mount.driver() != null || !mount.driverOptions().isEmpty();
    boolean part = mount.subpath() != null;
    if (mount.noCopy() || !mount.labels().isEmpty() || driver || part) {
      ObjectNode volume = node.putObject("VolumeOptions");
      Json.putTrue(volume, "NoCopy", mount.noCopy());
      Json.putMap(volume, "Labels", mount.labels());
      Json.putText(volume, "Subpath", mount.subpath());
      if (driver) {
        ObjectNode config = volume.putObject("DriverConfig");
        Json.putText(config, "Name", mount.driver());
        Json.putMap(config, "Options", mount.driverOptions());
      }
    }
    if (tmpfs
        && (mount.tmpfsBytes() != 0 || mount.tmpfsMode() != 0 || !mount.options().isEmpty())) {
      ObjectNode options = node.putObject("TmpfsOptions");
      Json.putNumber(options, "SizeBytes", mount.tmpfsBytes());
      Json.putNumber(options, "Mode", mount.tmpfsMode());
      if (!mount.options().isEmpty()) {
        options.set("Options", Json.list(mount.options(), MountJson::words));
      }
    }
    return node;
  }
}
