package io.swarm4j.engine.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.Privileges;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts between the Engine API's {@code Privileges} and the model's security options, which are
 * strings such as {@code no-new-privileges=true}.
 */
final class PrivilegesJson {
  private static final String NO_NEW_PRIVILEGES = "no-new-privileges=true";
  private static final String SECCOMP = "seccomp=";
  private static final String APPARMOR_OFF = "apparmor=unconfined";
  private static final String LABEL = "label=";
  private static final String LABEL_OFF = LABEL + "disable";
  private static final String UNCONFINED = "unconfined";
  private static final List<String> LABEL_PARTS = List.of("User", "Role", "Type", "Level");

  private PrivilegesJson() {}

  /** Parses {@code Privileges} into a list of security options. */
  static List<String> read(Fields fields) {
    fields.rejectIfSet(
        "CredentialSpec",
        "credential specs apply only to Windows containers, which no runtime supports; remove the"
            + " field");
    List<String> options = new ArrayList<>();
    fields.object("SELinuxContext", label -> label(label, options));
    fields.object("Seccomp", seccomp -> seccomp(seccomp, options));
    fields.object("AppArmor", apparmor -> apparmor(apparmor, options));
    if (fields.flag("NoNewPrivileges")) {
      options.add(NO_NEW_PRIVILEGES);
    }
    return options;
  }

  private static List<String> label(Fields label, List<String> options) {
    if (label.flag("Disable")) {
      options.add(LABEL_OFF);
    }
    for (String part : LABEL_PARTS) {
      String value = label.text(part);
      if (value != null) {
        options.add(LABEL + part.toLowerCase(Locale.ROOT) + ":" + value);
      }
    }
    return options;
  }

  private static List<String> seccomp(Fields seccomp, List<String> options) {
    String mode = seccomp.text("Mode", "default");
    byte[] profile = seccomp.base64("Profile");
    switch (mode) {
      case "default" -> {}
      case UNCONFINED -> options.add(SECCOMP + UNCONFINED);
      case "custom" -> options.add(SECCOMP + new String(profile, UTF_8));
      default ->
          throw Json.refuse("Privileges.Seccomp.Mode", mode, "one of default, unconfined, custom");
    }
    return options;
  }

  private static List<String> apparmor(Fields apparmor, List<String> options) {
    String mode = apparmor.text("Mode", "default");
    if (mode.equals("disabled")) {
      options.add(APPARMOR_OFF);
    } else if (!mode.equals("default")) {
      throw Json.refuse("Privileges.AppArmor.Mode", mode, "one of default, disabled");
    }
    return options;
  }

  /**
   * Adds the {@code Privileges} field to {@code target}, if any security option can be expressed in
   * the Engine API.
   */
  static void put(ObjectNode target, Privileges privileges) {
    ObjectNode node = Json.object();
    Map<String, String> label = new TreeMap<>();
    for (String option : privileges.securityOptions()) {
      if (option.equals(NO_NEW_PRIVILEGES)) {
        node.put("NoNewPrivileges", true);
      } else if (option.equals(APPARMOR_OFF)) {
        node.putObject("AppArmor").put("Mode", "disabled");
      } else if (option.equals(SECCOMP + UNCONFINED)) {
        node.putObject("Seccomp").put("Mode", UNCONFINED);
      } else if (option.startsWith(SECCOMP)) {
        byte[] profile = option.substring(SECCOMP.length()).getBytes(UTF_8);
        node.putObject("Seccomp")
            .put("Mode", "custom")
            .put("Profile", Base64.getEncoder().encodeToString(profile));
      } else if (option.startsWith(LABEL)) {
        label.put(option.substring(LABEL.length()).replaceFirst(":.*", ""), option);
      }
    }
    if (!label.isEmpty()) {
      ObjectNode selinux =
          node.putObject("SELinuxContext").put("Disable", label.containsKey("disable"));
      for (String part : LABEL_PARTS) {
        String option = label.get(part.toLowerCase(Locale.ROOT));
        Json.putText(selinux, part, option == null ? "" : option.replaceFirst("^[^:]*:", ""));
      }
    }
    if (!node.isEmpty()) {
      target.set("Privileges", node);
    }
  }
}
