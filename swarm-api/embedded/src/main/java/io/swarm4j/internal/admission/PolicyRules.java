package io.swarm4j.internal.admission;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What a {@link ScopePolicy} means for a spec. */
record PolicyRules(ScopePolicy policy) {
  private static final String HUB = "docker.io/";

  static PolicyRules of(State whole, String scope) {
    return new PolicyRules(ScopePolicies.of(whole, scope));
  }

  boolean allowsImage(String image) {
    String name = qualified(image);
    return policy.images().isEmpty()
        || policy.images().stream().anyMatch(pattern -> matches(pattern, image, name));
  }

  private static boolean matches(String pattern, String image, String name) {
    if (pattern.equals("*") || pattern.equals(image)) {
      return true;
    } else if (pattern.endsWith("/*")) {
      String path = pattern.equals(HUB + "*") ? pattern : qualified(pattern);
      return name.startsWith(path.substring(0, path.length() - 1)) && !name.contains("/..");
    }
    String allowed = qualified(pattern);
    if (allowed.contains("@")) { // an engine ignores the tag beside a digest
      return name.replaceFirst(":[^/@]*@", "@").equals(allowed.replaceFirst(":[^/@]*@", "@"));
    }
    return name.equals(allowed)
        || name.startsWith(allowed + "@")
        || (name.startsWith(allowed + ":") && name.indexOf('/', allowed.length()) < 0);
  }

  /** With the registry and path that an engine assumes. */
  private static String qualified(String image) {
    String name = image.replaceFirst("^(index\\.)?docker\\.io/", "");
    int slash = name.indexOf('/');
    if (slash < 0) {
      return HUB + "library/" + name;
    }
    String host = name.substring(0, slash);
    boolean isHost = host.contains(".") || host.contains(":") || host.equals("localhost");
    return isHost && name.equals(image) ? name : HUB + name;
  }

  /** A pattern never opens the swarm's own labels, such as that of a pool. */
  boolean allows(Constraint constraint) {
    String key = constraint.key();
    boolean reserved = key.toLowerCase(Locale.ROOT).contains(".labels.swarm4j.");
    return policy.nodes().contains(constraint)
        || policy.constraints().stream()
            .anyMatch(
                allowed ->
                    allowed.endsWith("*")
                        ? !reserved && key.regionMatches(true, 0, allowed, 0, allowed.length() - 1)
                        : key.equalsIgnoreCase(allowed));
  }

  /** The spec with the policy's constraints, in place of those of an earlier policy. */
  ServiceSpec placed(ServiceSpec spec) {
    Placement placement = spec.task().placement();
    List<Constraint> all = new ArrayList<>(placement.constraints());
    all.removeIf(constraint -> constraint.written().equals(marked(constraint).written()));
    for (Constraint constraint : policy.nodes()) {
      if (!all.contains(constraint)) {
        all.add(marked(constraint));
      }
    }
    return all.equals(placement.constraints())
        ? spec
        : spec.withTask(spec.task().withPlacement(placement.withConstraints(all)));
  }

  /** Clients send a spec back as they got it, so the blanks around it tell who has added it. */
  private static Constraint marked(Constraint constraint) {
    return Constraint.parse(" " + constraint + " ");
  }
}
