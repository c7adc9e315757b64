package io.swarm4j.compatibility;

import io.swarm4j.compatibility.Schema.Part;
import io.swarm4j.compatibility.Schema.Shape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the changes between two schemas that would prevent either version from reading the other's
 * data. Types are matched by following them from the roots, so they may be renamed or moved.
 */
final class SchemaChanges {
  private static final Pattern TOKEN = Pattern.compile("[\\w.\\[\\]]+|[<>,]");

  /**
   * The files of earlier releases that only repeated the swarm's own records, and are no longer
   * read.
   */
  private static final Set<String> RETIRED = Set.of("volume.ledger");

  private final Schema before;
  private final int level;
  private final Schema after;
  private final Set<List<String>> compared = new HashSet<>();
  private final List<String> breaks = new ArrayList<>();

  private SchemaChanges(Schema before, int level, Schema after) {
    this.before = before;
    this.level = level;
    this.after = after;
  }

  /**
   * Returns one line for each incompatible change, with its location, its description and a remedy.
   *
   * @param level the highest feature level that the old version supports
   */
  static List<String> breaks(Schema before, int level, Schema after) {
    SchemaChanges changes = new SchemaChanges(before, level, after);
    before
        .roots()
        .forEach((use, type) -> {
          if (!RETIRED.contains(use)) {
            changes.root(use, type, after.roots().get(use));
          }
        });
    return changes.breaks;
  }

  private void root(String use, String type, String now) {
    if (now == null) {
      breaks.add(use + ": is no longer read; older versions have stored or send it");
    } else if (!isSame(type, now)) {
      breaks.add(use + ": was " + type + ", is " + now + "; leave its type as it was");
    }
  }

  /**
   * Checks whether two types have the same structure. As a side effect, compares their parts and
   * records any incompatibilities.
   */
  @SuppressWarnings("ReferenceEquality") // Identity only checks that both are null.
  private boolean isSame(String type, String now) {
    List<String> old = tokens(type);
    List<String> young = tokens(now);
    if (old.size() != young.size()) {
      return false;
    }
    for (int i = 0; i < old.size(); i++) {
      Shape was = before.types().get(old.get(i));
      Shape is = after.types().get(young.get(i));
      boolean fits =
          (was == null || is == null)
              ? was == is && old.get(i).equals(young.get(i))
              : was.kind() == is.kind();
      if (!fits) {
        return false;
      }
      if (was != null && compared.add(List.of(old.get(i), young.get(i)))) {
        compare(young.get(i), was, is);
      }
    }
    return true;
  }

  private static List<String> tokens(String type) {
    return TOKEN.matcher(type).results().map(MatchResult::group).toList();
  }

  private void compare(String name, Shape was, Shape is) {
    switch (was.kind()) {
      case RECORD -> compareComponents(name, was.parts(), is.parts());
      case ENUM, SEALED -> compareKinds(name, was, is);
    }
  }

  private void compareComponents(String name, List<Part> was, List<Part> is) {
    Set<String> oldNames = was.stream().map(Part::name).collect(Collectors.toSet());
    Set<String> newNames = is.stream().map(Part::name).collect(Collectors.toSet());
    for (int i = 0; i < was.size(); i++) {
      Part old = was.get(i);
      Part young = i < is.size() ? is.get(i) : null;
      boolean renamed =
          young != null && !oldNames.contains(young.name()) && !newNames.contains(old.name());
      if (young == null || !(renamed || young.name().equals(old.name()))) {
        breaks.add(
            String.format(
                Locale.ROOT,
                "%s: component %d was \"%s\", is %s; older versions know components by their place:"
                    + " keep those that there were, and put new ones at the end",
                name,
                i + 1,
                old,
                young == null ? "gone" : "\"" + young + "\""));
        return; // All later components have moved too, so they are not reported.
      }
      if (!isSame(old.type(), young.type())) {
        breaks.add(
            String.format(
                "%s.%s: was %s, is %s; keep the component as it was, and add one of the new type at"
                    + " the end",
                name, young.name(), old.type(), young.type()));
      }
    }
  }

  private void compareKinds(String name, Shape was, Shape is) {
    Map<String, Part> young =
        is.parts().stream().collect(Collectors.toMap(Part::name, Function.identity()));
    for (Part old : was.parts()) {
      Part now = young.remove(old.name());
      if (now == null) {
        breaks.add(
            String.format(
                "%s.%s: is gone or renamed, and older versions have stored or send it; keep it",
                name, old.name()));
      } else if (!isSame(old.type(), now.type())) {
        breaks.add(String.format("%s.%s: was %s, is %s", name, old.name(), old.type(), now.type()));
      }
    }
    for (Part added : young.values()) {
      if (added.since() <= level) {
        breaks.add(
            String.format(
                Locale.ROOT,
                "%s.%s: is new, and a manager of an older version stops when it reads it; mark it"
                    + " with @SinceLevel(%d), or say the same by a component at the end of a"
                    + " record",
                name,
                added.name(),
                level + 1));
      }
    }
  }
}
