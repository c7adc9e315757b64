package io.swarm4j.internal.admission;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.BuiltImages;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Evaluates the image and placement rules of a {@link ScopePolicy} for service specs. */
record PolicyRules(ScopePolicy policy) {

  static PolicyRules of(State whole, String scope) {
    return new PolicyRules(ScopePolicies.of(whole, scope));
  }

  boolean allowsImage(String image) {
    String name = qualified(image);
    // A node runs a built image only for the scope that the operator has allowed to build it.
    return policy.images().isEmpty()
        || BuiltImages.includes(image)
        || policy.images().stream().anyMatch(pattern -> matches(pattern, image, name));
  }

  /**
   * Checks whether the policy allows an image only because of the repository that its reference
   * names. That is not so if the policy allows any image, or lists exactly this reference.
   */
  boolean reliesOnRepository(String image) {
    List<String> patterns = policy.images();
    return !patterns.isEmpty() && !patterns.contains("*") && !patterns.contains(image);
  }

  private static boolean matches(String pattern, String image, String name) {
    if (pattern.equals("*") || pattern.equals(image)) {
      return true;
    } else if (pattern.endsWith("/*")) {
      String path = pattern.equals(ImageReference.HUB + "*") ? pattern : qualified(pattern);
      return name.startsWith(path.substring(0, path.length() - 1)) && !name.contains("/..");
    }
    String allowed = qualified(pattern);
    // Compares the two references without their tags if the allowed image has a digest, because
    // container engines then ignore the tag.
    if (allowed.contains("@")) {
      return new ImageReference(name)
          .withoutIgnoredTag()
          .equals(new ImageReference(allowed).withoutIgnoredTag());
    }
    return name.equals(allowed)
        || name.startsWith(allowed + "@")
        || (name.startsWith(allowed + ":") && name.indexOf('/', allowed.length()) < 0);
  }

  /**
   * Returns the image name with the default registry and {@code library/} path added, as a
   * container engine would resolve it.
   */
  static String qualified(String image) {
    return new ImageReference(image).qualified();
  }

  /**
   * Returns whether the policy allows a placement constraint. A wildcard pattern never matches the
   * reserved {@code swarm4j.*} node labels, such as the pool label.
   */
  boolean allows(Constraint constraint) {
    String key = constraint.key();
    boolean reserved = key.toLowerCase(Locale.ROOT).contains(".labels.swarm4j.");
    return policy.nodes().contains(constraint)
        || policy.constraints().stream()
            .anyMatch(allowed ->
                allowed.endsWith("*")
                    ? !reserved && key.regionMatches(true, 0, allowed, 0, allowed.length() - 1)
                    : key.equalsIgnoreCase(allowed));
  }

  /**
   * Returns the spec with the node constraints of the scope's policy added to its placement.
   * Constraints that an earlier policy of the scope has added are removed first.
   */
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

  /**
   * Surrounds a placement constraint with spaces. The spaces mark the constraint as added by the
   * tenant's policy rather than by the user. The mark survives a service update, because clients
   * send the text of existing constraints back unchanged.
   */
  private static Constraint marked(Constraint constraint) {
    return Constraint.parse(" " + constraint + " ");
  }
}
