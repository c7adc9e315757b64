package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.SinceLevel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that {@link SchemaChanges} reports incompatible changes and accepts compatible ones. */
class SchemaChangesTest {

  enum Colour {
    RED,
    GREEN
  }

  sealed interface Shape {
    record Circle(double radius) implements Shape {}

    record Square(long side, Colour colour) implements Shape {}
  }

  record Drawing(String name, String author, List<Shape> shapes) {}

  /** The types above as a later version might define them. */
  interface Later {
    enum Paint {
      GREEN,
      RED
    }

    sealed interface Form {
      record Square(long side, Paint paint) implements Form {}

      record Circle(double radius) implements Form {}
    }

    record Picture(String title, String author, List<Form> forms, int pages) {}
  }

  record Swapped(String author, String name, List<Shape> shapes) {}

  record Inserted(String name, String note, String author, List<Shape> shapes) {}

  record Shortened(String name, List<Shape> shapes) {}

  record Retyped(String name, String author, List<String> shapes) {}

  enum Fewer {
    RED
  }

  enum More {
    RED,
    GREEN,
    BLUE
  }

  enum Marked {
    RED,
    GREEN,
    @SinceLevel(2)
    BLUE
  }

  sealed interface Extended {
    record Circle(double radius) implements Extended {}

    record Square(long side, Colour colour) implements Extended {}

    record Triangle(double side) implements Extended {}
  }

  @Test
  void typesMayMoveAndChangeTheirNamesAndGrowAtTheEnd() {
    assertThat(breaks(Drawing.class, Later.Picture.class)).isEmpty();
  }

  @Test
  void swappedInsertedAndRemovedComponentsAreFound() {
    assertThat(breaks(Drawing.class, Swapped.class))
        .singleElement()
        .asString()
        .contains("component 1 was \"name: String\", is \"author: String\"")
        .contains("put new ones at the end");
    assertThat(breaks(Drawing.class, Inserted.class)).singleElement().asString().contains("note");
    assertThat(breaks(Drawing.class, Shortened.class)).singleElement().asString().contains("2 was");
    assertThat(breaks(Drawing.class, Retyped.class))
        .singleElement()
        .asString()
        .contains("Retyped.shapes");
  }

  @Test
  void newAndMissingKindsAreFound() {
    assertThat(breaks(Colour.class, Fewer.class)).singleElement().asString().contains("GREEN");
    assertThat(breaks(Colour.class, More.class)).singleElement().asString().contains("BLUE");
    assertThat(breaks(Shape.class, Extended.class)).singleElement().asString().contains("Triangle");
    assertThat(breaks(Extended.class, Shape.class)).singleElement().asString().contains("Triangle");
  }

  @Test
  void aNewKindMayWaitForALevelThatOlderVersionsDoNotKnow() {
    assertThat(breaks(Colour.class, Marked.class)).isEmpty();
    assertThat(SchemaReader.read(Map.of("root", Marked.class)).toText())
        .contains("  BLUE, since level 2\n");
  }

  @Test
  void theTextHoldsAllOfASchema() {
    Schema schema = SchemaReader.read(Map.of("drawing", Drawing.class));
    assertThat(Schema.parse(schema.toText())).isEqualTo(schema);
    assertThat(schema.toText()).contains("  shapes: List<SchemaChangesTest.Shape>\n");
  }

  private static List<String> breaks(Class<?> before, Class<?> after) {
    return SchemaChanges.breaks(
        SchemaReader.read(Map.of("root", before)), 1, SchemaReader.read(Map.of("root", after)));
  }
}
