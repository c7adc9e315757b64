package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A network, volume, secret or config that is defined at the top level of a compose file.
 *
 * @param name the object's name in the swarm
 * @param external whether the object is managed outside the stack and must already exist
 * @param mark the position of the definition in the file
 * @param spec the object's settings; null if the object is external or its definition is invalid
 */
record Definition<T>(String name, boolean external, Mark mark, @Nullable T spec) {

  /**
   * The name of a top-level object in the swarm, and whether the object is managed outside the
   * stack.
   */
  record Naming(String name, boolean external) {}

  /**
   * Determines the name that a top-level object of a compose file has in the swarm, from its {@code
   * name} and {@code external} keys.
   *
   * <p>An explicit {@code name} is used as it is. Otherwise an external object is named by its key,
   * and any other object by its key with the stack's prefix. An external object takes no other
   * settings, so each further key causes a warning or an error.
   */
  static Naming naming(ComposeFields fields, String key, String kind) {
    String name = fields.text("name");
    boolean external = false;
    Value marked = fields.get("external");
    if (marked != null && marked.isMapping()) {
      external = true;
      String old = ComposeFields.of(marked, Vocabulary.of("name").open()).text("name");
      if (old != null) {
        marked.warn("'external: {name: ...}' is an old form; write 'external: true' and 'name'");
        name = name == null ? old : name;
      }
    } else if (marked != null) {
      external = Boolean.TRUE.equals(marked.bool());
    }
    if (name != null && name.isBlank()) {
      fields.at("name").fault(Code.MISSING, name, "the name is empty; write one or remove the key");
      name = null;
    }
    if (external) {
      for (Value other : fields.others("external", "name")) {
        String problem = "an external " + kind + " takes no settings but its name; remove this key";
        if (kind.equals("volume")) {
          other.fault(
              // Always rejects a setting of an external volume other than its name. If the setting
              // were just dropped, as for other external objects, nodes would create the volume
              // without it.
              Code.CONTRADICTION, "", problem);
        } else {
          other.drop(Code.CONTRADICTION, "", problem);
        }
      }
    }
    ReadContext reading = fields.section().reading();
    String prefixed = reading.options().stackName() + "_" + key;
    return new Naming(Optional.ofNullable(name).orElse(external ? key : prefixed), external);
  }

  /** Returns the labels of the section, plus the label that names the stack. */
  static Map<String, String> labels(ComposeFields fields) {
    Map<String, String> labels = new TreeMap<>(fields.textMap("labels"));
    labels.put(Stack.NAMESPACE_LABEL, fields.section().reading().options().stackName());
    return labels;
  }
}
