package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.APPLIED;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the keys {@code build} and {@code pull_policy} of a service. */
record BuildReader(Definitions definitions, Set<String> names) {

  /**
   * An internal key of a service whose image has the default name. The key contains a line break,
   * so that it cannot clash with a user's key.
   */
  static final String UNNAMED = "x-\nunnamed";

  private static final String REMOTE = ".*://.*|git@.*";
  private static final String PULL_POLICIES =
      "|always|never|missing|if_not_present|build|refresh|daily|weekly|every_\\w+";
  static final Vocabulary KEYS =
      Vocabulary.of(
              "context dockerfile dockerfile_inline target network args labels secrets additional_contexts no_cache pull")
          .treat(
              APPLIED,
              APPLIED,
              "cache_from cache_to entitlements extra_hosts isolation no_cache_filter platforms privileged provenance sbom shm_size ssh tags ulimits",
              "%s is not supported in a build; remove the key, or build the image with docker compose build");

  /** Converts {@code build: PATH} to a mapping, and returns any other node unchanged. */
  static Yaml longForm(Yaml build) {
    return build instanceof Yaml.Scalar path && !path.isNull()
        ? Tree.with(Tree.mapping(path.mark()), path, "context")
        : build;
  }

  /** Returns the source of a service's image, or null if the service has neither key. */
  Project.@Nullable Image read(ComposeFields service) {
    ReadContext reading = service.section().reading();
    boolean builds = service.has("build") && !service.at("build").isNull();
    String policy =
        service.has("pull_policy")
            ? reading.interpolateQuietly(service.at("pull_policy").node())
            : "";
    if (!policy.matches(PULL_POLICIES)) {
      service
          .at("pull_policy")
          .needs(
              Need.UNSUPPORTED,
              "the pull policy '"
                  + Value.shorten(policy)
                  + "' is unknown; write always, never, missing or build");
      policy = "";
    }
    if (!builds) {
      return policy.isEmpty() ? null : new Project.Image(policy, true, null);
    }
    Value section = service.at("build");
    section.needs(Need.BUILD, "build and push the image first, and name it in image");
    Project.Build build =
        reading.options().selfContained()
            ? null
            : reading.forEngine(
                Need.UNSUPPORTED,
                () ->
                    build(
                        new Value(
                            reading, longForm(section.node()), section.mark(), section.path())));
    return new Project.Image(policy, Tree.get(service.section().node(), UNNAMED) == null, build);
  }

  private Project.Build build(Value section) {
    ComposeFields fields = ComposeFields.of(section, KEYS);
    Value context =
        fields.has("context")
            ? fields.at("context")
            : new Value(section.reading(), Tree.scalar(section.node().mark(), "."), section.path());
    if (fields.has("dockerfile") && fields.has("dockerfile_inline")) {
      fields
          .at("dockerfile")
          .needs(
              Need.UNSUPPORTED,
              "dockerfile is ignored beside dockerfile_inline; remove one of the two keys");
    }
    Map<String, String> contexts = new TreeMap<>();
    if (fields.has("additional_contexts")) {
      fields
          .at("additional_contexts")
          .pairs()
          .forEach(pair ->
              contexts.put(
                  pair.name(), context(pair.at(), Objects.requireNonNullElse(pair.text(), ""))));
    }
    Map<String, String> secrets = new TreeMap<>();
    fields.list("secrets").forEach(item -> addSecret(item, secrets));

    return new Project.Build(
        context(context, Objects.requireNonNullElse(context.text(), "")),
        fields.text("dockerfile", "Dockerfile"),
        fields.text("dockerfile_inline", ""),
        fields.text("target", ""),
        fields.text("network", ""),
        EnvironmentReader.withValues(fields, "args"),
        fields.textMap("labels"),
        secrets,
        contexts,
        fields.bool("no_cache"),
        fields.bool("pull"));
  }

  private String context(Value at, String text) {
    String service = EngineOptions.serviceOf(text);
    try {
      if (service == null) {
        if (!text.matches(REMOTE)) {
          return at.resolve(text).toString();
        } else if (at.reading().options().confinedTo().isPresent()
            && !text.startsWith("docker-image://")) {
          throw new IllegalArgumentException(
              "is not below the project's folder; name a folder of the project");
        }
        return text;
      } else if (names.contains(ComposeProject.serviceName(service))) {
        return "service:" + at.reading().fullName(service);
      }
      at.fault(
          Code.UNKNOWN_REFERENCE,
          service,
          "'"
              + Value.shorten(service)
              + "' is not enabled or not defined; name a service of this project");
    } catch (IllegalArgumentException refused) {
      at.fault(Code.INVALID, text, "'" + Value.shorten(text) + "' " + refused.getMessage());
    }
    return text;
  }

  private void addSecret(Value item, Map<String, String> secrets) {
    ComposeFields fields =
        item.isMapping()
            ? ComposeFields.of(item, GrantReader.LONG)
            : ComposeFields.empty(item, GrantReader.LONG);
    String source =
        item.isMapping() ? fields.required("source", "write the name of a secret") : item.text();
    Definition<SecretSpec> secret = source == null ? null : definitions.secrets().get(source);
    if (secret != null && secret.spec() != null) {
      secrets.put(Objects.requireNonNullElse(fields.text("target"), source), secret.name());
    } else if (source != null) {
      // Compose builds without such a secret too, because a Dockerfile may treat it as optional.
      item.drop(
          Code.UNKNOWN_REFERENCE,
          source,
          "the secret '"
              + Value.shorten(source)
              + "' has no content; define it under the top-level key secrets, with a file that exists or a variable that is set");
    }
  }
}
