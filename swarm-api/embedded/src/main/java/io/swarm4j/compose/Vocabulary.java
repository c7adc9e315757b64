package io.swarm4j.compose;

import io.swarm4j.model.internal.Nearest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of one kind of section: those that are read, and those that are refused with advice. */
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

  /** The keys that are read. */
  static Vocabulary of(String... keys) {
    return new Vocabulary(keys);
  }

  /** A key that other programs know, and what to do instead. */
  Vocabulary refuse(String key, String remedy) {
    refused.put(key, remedy);
    return this;
  }

  /** A key that other programs write by default, and that asks for nothing. */
  Vocabulary skip(String key, String remedy) {
    harmless.add(key);
    return refuse(key, remedy);
  }

  /** A key that is read as what should stand in its place, unless the caller is strict. */
  Vocabulary translate(String key, String remedy) {
    translated.add(key);
    return refuse(key, remedy);
  }

  /** Keys of the Compose specification for which a swarm has nothing. */
  Vocabulary unsupported(String... keys) {
    unsupported.addAll(List.of(keys));
    return this;
  }

  /** A key that belongs here, and is no part of the stack. */
  Vocabulary readElsewhere(String key) {
    readElsewhere.add(key);
    return this;
  }

  boolean isReadElsewhere(String key) {
    return readElsewhere.contains(key);
  }

  /** What to do instead of a key that other programs know; null for any other key. */
  @Nullable String remedy(String key) {
    return unsupported.contains(key)
        ? key + " is not supported in a swarm; remove the key"
        : refused.get(key);
  }

  /** The keys of the section under {@code key}, in which misplaced keys are looked for. */
  Vocabulary section(String key, Vocabulary keys) {
    sections.put(key, keys);
    return this;
  }

  boolean knows(String key) {
    return known.contains(key);
  }

  /** The keys that are read, in the order of declaration. */
  Set<String> known() {
    return known;
  }

  /** Whether nothing is lost without a key. */
  boolean isHarmless(String key) {
    return harmless.contains(key);
  }

  /** Whether a key is read as what should stand in its place. */
  boolean translates(String key) {
    return translated.contains(key);
  }

  /** Refused keys with their remedies. */
  Map<String, String> refused() {
    return refused;
  }

  /** The key that was probably meant: here, or in a section below. */
  Optional<String> nearest(String key) {
    List<String> candidates = new ArrayList<>(known);
    Map<String, String> places = new LinkedHashMap<>();
    sections.forEach(
        (section, keys) ->
            keys.known.forEach(inner -> places.putIfAbsent(inner, section + "." + inner)));
    known.forEach(places::remove);
    candidates.addAll(places.keySet());
    return Nearest.of(key, candidates).map(found -> places.getOrDefault(found, found));
  }
}
