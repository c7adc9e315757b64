package io.swarm4j.compose;

import io.swarm4j.model.internal.NameSuggestions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Declares the keys of one kind of section in a compose file: the keys that are read, and the
 * unsupported keys together with advice for the user.
 */
final class Vocabulary {
  private final Set<String> known = new LinkedHashSet<>();
  private final Map<String, String> refused = new LinkedHashMap<>();
  private final Set<String> harmless = new HashSet<>();
  private final Set<String> unsupported = new HashSet<>();
  private final Set<String> readElsewhere = new HashSet<>();
  private final Set<String> translated = new HashSet<>();
  private final Map<String, Vocabulary> sections = new LinkedHashMap<>();

  private Vocabulary(String... keys) {
    known.addAll(List.of(keys));
  }

  /** Creates a vocabulary in which the given keys are supported. */
  static Vocabulary of(String... keys) {
    return new Vocabulary(keys);
  }

  /**
   * Declares a key that other tools accept but Swarm4J does not, with the advice to show when a
   * file uses it.
   */
  Vocabulary refuse(String key, String remedy) {
    refused.put(key, remedy);
    return this;
  }

  /**
   * Declares a compose file key that is not supported but can be ignored without harm. Other tools
   * write such keys by default. The key is therefore ignored silently, except in strict mode, where
   * it is an error.
   */
  Vocabulary skip(String key, String remedy) {
    harmless.add(key);
    return refuse(key, remedy);
  }

  /**
   * Declares a Compose key that a swarm does not support directly, but that is converted to an
   * equivalent swarm setting. In strict mode, using the key is an error instead, and the message
   * shows {@code remedy} as advice.
   */
  Vocabulary translate(String key, String remedy) {
    translated.add(key);
    return refuse(key, remedy);
  }

  /** Declares keys of the Compose specification that have no equivalent in a swarm. */
  Vocabulary unsupported(String... keys) {
    unsupported.addAll(List.of(keys));
    return this;
  }

  /**
   * Declares an extension key that is valid in this section but is read separately from the stack,
   * as {@code x-program} is.
   */
  Vocabulary readElsewhere(String key) {
    readElsewhere.add(key);
    return this;
  }

  boolean isReadElsewhere(String key) {
    return readElsewhere.contains(key);
  }

  /** Returns the advice for a key that is declared as unsupported, or null for any other key. */
  @Nullable String remedy(String key) {
    return unsupported.contains(key)
        ? key + " is not supported in a swarm; remove the key"
        : refused.get(key);
  }

  /**
   * Declares the vocabulary of the nested section under {@code key}, so that {@link #nearest} can
   * suggest its keys when they are misplaced.
   */
  Vocabulary section(String key, Vocabulary keys) {
    sections.put(key, keys);
    return this;
  }

  boolean knows(String key) {
    return known.contains(key);
  }

  /** Returns the supported keys, in the order of their declaration. */
  Set<String> known() {
    return known;
  }

  /** Returns whether the key is unsupported but can be ignored without a warning. */
  boolean isHarmless(String key) {
    return harmless.contains(key);
  }

  /**
   * Returns whether a Docker Compose key is converted to the equivalent swarm setting when the file
   * is read, as {@code restart} is.
   */
  boolean translates(String key) {
    return translated.contains(key);
  }

  /** Returns the unsupported keys that have specific advice, mapped to that advice. */
  Map<String, String> refused() {
    return refused;
  }

  /**
   * Returns the supported key that the user probably meant by an unknown key. A key of a nested
   * section is returned with its path, such as {@code deploy.replicas}.
   */
  Optional<String> nearest(String key) {
    List<String> candidates = new ArrayList<>(known);
    Map<String, String> places = new LinkedHashMap<>();
    sections.forEach((section, keys) ->
        keys.known.forEach(inner -> places.putIfAbsent(inner, section + "." + inner)));
    known.forEach(places::remove);
    candidates.addAll(places.keySet());
    return NameSuggestions.of(key, candidates).map(found -> places.getOrDefault(found, found));
  }
}
