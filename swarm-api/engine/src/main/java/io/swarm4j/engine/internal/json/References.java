package io.swarm4j.engine.internal.json;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the references to networks, secrets and configs in a service spec. If the current spec
 * refers to the same object in another way, such as by name instead of by id, the current reference
 * is kept. Otherwise, an update would replace tasks although nothing has changed.
 */
record References(State state, @Nullable ServiceSpec present) {

  List<NetworkAttachmentSpec> networks(Fields fields, String field) {
    return fields.objects(field, this::network);
  }

  private NetworkAttachmentSpec network(Fields fields) {
    String target = fields.text("Target", "");
    List<String> aliases = fields.texts("Aliases");
    Map<String, String> options = fields.map("DriverOpts");
    Network wanted = NetworkLookup.find(state, target);
    if (present != null && wanted != null) {
      for (NetworkAttachmentSpec earlier : present.task().networks()) {
        Network same = NetworkLookup.find(state, earlier.network());
        if (same != null && same.id().equals(wanted.id())) {
          return new NetworkAttachmentSpec(earlier.network(), aliases, earlier.address(), options);
        }
      }
    }
    return new NetworkAttachmentSpec(target, aliases, null, options);
  }

  List<SecretReference> secrets(Fields fields) {
    List<SecretReference> references = new ArrayList<>();
    for (Reference read : fields.objects("Secrets", each -> reference(each, "Secret"))) {
      references.add(secret(read));
    }
    return references;
  }

  private SecretReference secret(Reference read) {
    var wanted = VersionedNames.secret(state, read.object());
    if (present != null && wanted != null) {
      for (SecretReference earlier : present.task().container().secrets()) {
        var same = VersionedNames.secret(state, earlier.secret());
        if (same != null && same.id().equals(wanted.id())) {
          return new SecretReference(earlier.secret(), read.file(), earlier.onChange());
        }
      }
    }
    return new SecretReference(read.object(), read.file(), ChangePolicy.RESTART);
  }

  List<ConfigReference> configs(Fields fields) {
    List<ConfigReference> references = new ArrayList<>();
    for (Reference read : fields.objects("Configs", each -> reference(each, "Config"))) {
      references.add(config(read));
    }
    return references;
  }

  private ConfigReference config(Reference read) {
    var wanted = VersionedNames.config(state, read.object());
    if (present != null && wanted != null) {
      for (ConfigReference earlier : present.task().container().configs()) {
        var same = VersionedNames.config(state, earlier.config());
        if (same != null && same.id().equals(wanted.id())) {
          return new ConfigReference(earlier.config(), read.file(), earlier.onChange());
        }
      }
    }
    return new ConfigReference(read.object(), read.file(), ChangePolicy.RESTART);
  }

  private static Reference reference(Fields fields, String kind) {
    String id = fields.text(kind + "ID", "");
    String name = fields.text(kind + "Name", "");
    String known = name.isEmpty() ? id : name;
    FileTarget file = fields.object("File", target -> file(target, known), FileTarget.of(known));
    return new Reference(id.isEmpty() ? name : id, file);
  }

  private static FileTarget file(Fields target, String name) {
    Integer mode = target.maybeInteger("Mode");
    return new FileTarget(
        target.text("Name", name),
        target.text("UID", "0"),
        target.text("GID", "0"),
        mode == null ? FileTarget.DEFAULT_MODE : mode);
  }

  /** The id or name of a secret or config, and the file in which a task receives its data. */
  private record Reference(String object, FileTarget file) {}
}
