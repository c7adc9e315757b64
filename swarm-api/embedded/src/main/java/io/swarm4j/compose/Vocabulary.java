package io.swarm4j.compose;

import io.swarm4j.model.internal.NameSuggestions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Declares the keys of one kind of section in a compose file, and how each meaning of a file treats
 * them.
 */
final class Vocabulary {

  /**
   * What happens to a key. Except for the first two, these name what Docker's tool does with it.
   */
  enum Treatment {
    READ,
    /** The key is read, and takes effect if the service runs as a container. */
    ENGINE,
    /** The tool ignores the key. It is read with a warning, and is an error in strict mode. */
    TRANSLATED,
    /** The tool ignores the key, which others write by default. Only strict mode reports it. */
    SKIPPED,
    /** The tool ignores the key. */
    IGNORED,
    /** The tool ignores the key, although it is a setting of the container under Compose. */
    OF_COMPOSE,
    /** The tool applies the key, but Swarm4J cannot. */
    APPLIED,
    /** The tool refuses the key. */
    REFUSED
  }

  /**
   * The treatments of a key.
   *
   * @param remedy the message for a key that is dropped
   */
  record Rule(Treatment inStack, Treatment inProject, String remedy) {}

  private final Set<String> known = new LinkedHashSet<>();
  private final Map<String, Rule> rules = new LinkedHashMap<>();
  private final Map<String, Vocabulary> sections = new LinkedHashMap<>();
  private Treatment ofUnknownInStack = Treatment.REFUSED;
  private Treatment ofUnknownInProject = Treatment.REFUSED;

  private Vocabulary(String... keys) {
    Stream.of(keys).flatMap(Pattern.compile("\\s+")::splitAsStream).forEach(known::add);
  }

  /** Creates a vocabulary in which both meanings read the given keys, which spaces separate. */
  static Vocabulary of(String... keys) {
    return new Vocabulary(keys);
  }

  /**
   * Declares keys that are not always read.
   *
   * @param keys the keys, separated by spaces
   * @param remedy the message for a dropped key, in which {@code %s} stands for the key
   */
  Vocabulary treat(Treatment inStack, Treatment inProject, String keys, String remedy) {
    for (String key : keys.split(" ", -1)) {
      rules.put(key, new Rule(inStack, inProject, remedy.replace("%s", key)));
    }
    return this;
  }

  /** Declares keys that only Compose has, and that Swarm4J cannot apply. */
  Vocabulary unsupported(String keys) {
    return treat(
        ofUnknownInStack,
        Treatment.APPLIED,
        keys,
        "%s is not supported in a swarm; remove the key");
  }

  /**
   * Declares that this section is below a key that begins with {@code x-}, which Docker ignores.
   */
  Vocabulary extension() {
    ofUnknownInProject = Treatment.IGNORED;
    return open();
  }

  /** Declares that {@code docker stack deploy} ignores the unknown keys of this section. */
  Vocabulary open() {
    ofUnknownInStack = Treatment.IGNORED;
    return this;
  }

  /**
   * Declares the vocabulary of the nested section under {@code key}, so that {@link #nearest} can
   * suggest its keys when they are misplaced.
   */
  Vocabulary section(String key, Vocabulary keys) {
    sections.put(key, keys);
    return this;
  }

  /** Returns the rule for any key. The rule for an unknown key has an empty remedy. */
  Rule rule(String key) {
    return known.contains(key)
        ? new Rule(Treatment.READ, Treatment.READ, "")
        : rules.getOrDefault(key, new Rule(ofUnknownInStack, ofUnknownInProject, ""));
  }

  boolean knows(String key) {
    return known.contains(key);
  }

  /** Returns the keys that both meanings read, in the order of their declaration. */
  Set<String> known() {
    return known;
  }

  /** Returns the keys that are not always read. */
  Map<String, Rule> rules() {
    return rules;
  }

  /**
   * Returns the key that the user probably meant by an unknown key. A key of a nested section is
   * returned with its path, such as {@code deploy.replicas}.
   */
  Optional<String> nearest(String key) {
    List<String> candidates = new ArrayList<>(known);
    candidates.addAll(rules.keySet());
    Map<String, String> places = new LinkedHashMap<>();
    sections.forEach((section, keys) ->
        keys.known.forEach(inner -> places.putIfAbsent(inner, section + "." + inner)));
    candidates.forEach(places::remove);
    candidates.addAll(places.keySet());
    return NameSuggestions.of(key, candidates).map(found -> places.getOrDefault(found, found));
  }
}
