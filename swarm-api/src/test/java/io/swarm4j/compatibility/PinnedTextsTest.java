package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Checks that the messages, labels and values in {@code pinned-texts.txt} keep their wording.
 * Released nodes base decisions on these texts, so a rewording would change what such a node does
 * beside a newer one, or what this version reads from stored data.
 */
class PinnedTextsTest {
  private static final Pattern PIN = Pattern.compile("(\\S+) \"(.*)\"");

  @Test
  void textsThatReleasedNodesInterpretAreUnchanged() throws IOException {
    List<String> pins;
    try (InputStream file = PinnedTextsTest.class.getResourceAsStream("pinned-texts.txt")) {
      pins =
          new String(file.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
    }
    List<String> changed = new ArrayList<>();
    for (String line : pins) {
      Matcher pin = PIN.matcher(line);
      assertThat(pin.matches()).as("the line <%s> has a class and a quoted text", line).isTrue();
      if (!stringConstants(pin.group(1)).contains(pin.group(2))) {
        changed.add(line);
      }
    }

    assertThat(pins).isNotEmpty();
    assertThat(changed)
        .as("restore these texts, or name their new classes in pinned-texts.txt if they have moved")
        .isEmpty();
  }

  /** Returns the strings in the fields and methods of a class, or none if it does not exist. */
  private static Set<Object> stringConstants(String name) throws IOException {
    Set<Object> constants = new HashSet<>();
    String resource = "/io/swarm4j/" + name.replace('.', '/') + ".class";
    try (InputStream file = PinnedTextsTest.class.getResourceAsStream(resource)) {
      if (file != null) {
        new ClassReader(file).accept(collector(constants), ClassReader.SKIP_DEBUG);
      }
    }
    return constants;
  }

  private static ClassVisitor collector(Set<Object> constants) {
    return new ClassVisitor(Opcodes.ASM9) {
      @Override
      public FieldVisitor visitField(
          int access, String name, String descriptor, String signature, Object value) {
        constants.add(value);
        return null;
      }

      @Override
      public MethodVisitor visitMethod(
          int access, String name, String descriptor, String signature, String[] exceptions) {
        return new MethodVisitor(Opcodes.ASM9) {
          @Override
          public void visitLdcInsn(Object value) {
            constants.add(value);
          }
        };
      }
    };
  }
}
