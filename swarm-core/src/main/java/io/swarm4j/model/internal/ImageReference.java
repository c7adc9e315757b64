package io.swarm4j.model.internal;

import io.swarm4j.model.Payload;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses an image reference of the form {@code [registry/]path[:tag][@digest]}. The text is not
 * validated, so it may also be a pattern of a scope's policy, such as {@code team/*}.
 *
 * <p>There are three normal forms, which are not interchangeable: {@link #asRegistered}, {@link
 * #asListed} and {@link #qualified}. They are stored, compared between nodes, or decide which
 * images a tenant may run. {@code ImageFormsTest} therefore pins them.
 *
 * @param text the reference as it was written
 */
public record ImageReference(String text) {
  /** The prefix of a qualified reference to Docker Hub. */
  public static final String HUB = "docker.io/";

  private static final String LEGACY_HUB = "index.docker.io/";
  private static final Set<String> HUB_HOSTS =
      Set.of("docker.io", "index.docker.io", "registry-1.docker.io", "registry.hub.docker.com");

  /** Matches the registry's address in the JSON of a login. Engines ignore the case of the key. */
  private static final Pattern LOGIN_ADDRESS =
      Pattern.compile("(?i)\"serveraddress\"\\s*:\\s*\"([^\"]+)\"");

  private static final String OFFICIAL = "library/";
  private static final String DEFAULT_TAG = "latest";

  /** Returns the digest, or null if the reference has none. */
  public @Nullable String digest() {
    int at = text.indexOf('@');
    return at < 0 ? null : text.substring(at + 1);
  }

  public String withoutDigest() {
    int at = text.indexOf('@');
    return at < 0 ? text : text.substring(0, at);
  }

  /** Returns the reference as it was written, but without its tag and digest. */
  public String repository() {
    String name = withoutDigest();
    int colon = colonOfTag(name);
    return colon < 0 ? name : name.substring(0, colon);
  }

  /** Returns the tag, which is {@code latest} if the reference has none. */
  public String tag() {
    String name = withoutDigest();
    int colon = colonOfTag(name);
    return colon < 0 ? DEFAULT_TAG : name.substring(colon + 1);
  }

  /** Returns {@code repository:tag}, without any digest. */
  public String tagged() {
    String name = withoutDigest();
    return colonOfTag(name) < 0 ? name + ":" + DEFAULT_TAG : name;
  }

  /**
   * Returns the reference without its tag if it has a digest, because engines then ignore the tag.
   */
  public String withoutIgnoredTag() {
    String digest = digest();
    return digest == null ? text : repository() + "@" + digest;
  }

  /**
   * Returns the host and any port of the registry, or null for Docker Hub. As for Docker, the first
   * component names a registry if it is {@code localhost}, or has a dot, a port or a capital
   * letter.
   */
  public @Nullable String registry() {
    String first = text.substring(0, Math.max(0, text.indexOf('/')));
    boolean isHost = first.equals("localhost") || first.matches(".*[.:A-Z].*");
    return isHost && withoutHub().equals(text) ? first : null;
  }

  /** Checks whether another reference names the same repository of the same registry. */
  public boolean hasRepositoryOf(String other) {
    return qualifiedRepository().equals(new ImageReference(other).qualifiedRepository());
  }

  /** Returns the {@linkplain #qualified qualified} reference without its tag and digest. */
  public String qualifiedRepository() {
    return new ImageReference(qualified()).repository();
  }

  /**
   * Checks whether the address of a login names this reference's registry.
   *
   * @param address a host with any port, or a URL, as {@code docker login} accepts them
   */
  public boolean isInRegistry(String address) {
    return host(address).equals(host(Objects.requireNonNullElse(registry(), HUB)));
  }

  /**
   * Checks whether a service's login may be sent to this reference's registry. It may not if it
   * names another registry, which happens when an update changes the image and keeps the login.
   * Engines with the classic image store would send the login to any registry.
   */
  public boolean accepts(Payload login) {
    return LOGIN_ADDRESS
        .matcher(new String(login.bytes(), StandardCharsets.UTF_8))
        .results()
        .map(field -> field.group(1).replace("\\/", "/"))
        .allMatch(this::isInRegistry);
  }

  /** Checks whether another reference names the same registry. */
  public boolean hasRegistryOf(String other) {
    return isInRegistry(Objects.requireNonNullElse(new ImageReference(other).registry(), HUB));
  }

  private static String host(String address) {
    String host =
        address
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^https?://", "")
            .replaceFirst("(?s)/.*", "")
            .replaceFirst(":(443|80)$", "");
    return HUB_HOSTS.contains(host) ? HUB : host;
  }

  /**
   * Returns the form {@code name:tag} under which nodes register and report images. It omits the
   * digest, {@code docker.io/} and {@code library/}, but keeps {@code index.docker.io/}.
   */
  public String asRegistered() {
    return without(OFFICIAL, without(HUB, tagged()));
  }

  /**
   * Returns the form in which an engine lists the image. It omits Docker Hub's prefixes, and has
   * either a tag or a digest.
   */
  public String asListed() {
    String path = withoutHub();
    String official = without(OFFICIAL, path);
    ImageReference name = new ImageReference(official.contains("/") ? path : official);
    return name.digest() == null ? name.tagged() : name.withoutIgnoredTag();
  }

  /**
   * Returns the reference with the default registry and the path {@code library/} added, as an
   * engine would resolve it. No tag is added.
   */
  public String qualified() {
    String path = withoutHub();
    return registry() != null ? text : HUB + (path.contains("/") ? path : OFFICIAL + path);
  }

  private String withoutHub() {
    return without(text.startsWith(LEGACY_HUB) ? LEGACY_HUB : HUB, text);
  }

  private static int colonOfTag(String name) {
    return name.indexOf(':', name.lastIndexOf('/') + 1);
  }

  private static String without(String prefix, String name) {
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }
}
