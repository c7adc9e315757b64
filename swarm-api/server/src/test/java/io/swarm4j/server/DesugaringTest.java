package io.swarm4j.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

class DesugaringTest {
  private final Map<String, byte[]> files = new HashMap<>();

  @BeforeEach
  void desugar() throws IOException {
    for (Class<?> type : SugarSamples.class.getNestMembers()) {
      try (InputStream in = type.getResourceAsStream("/" + path(type))) {
        files.put(path(type), in.readAllBytes());
      }
    }
    files.putAll(Desugaring.of(files.values()));
  }

  private static String path(Class<?> type) {
    return Type.getInternalName(type) + ".class";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "captures",
        "references",
        "conversions",
        "inInterface",
        "identity",
        "wrongArgument",
        "records",
        "leftToJava"
      })
  void codeDoesTheSameAsBefore(String sample) throws ReflectiveOperationException {
    Class<?> desugared = new Loader().loadClass(SugarSamples.class.getName());

    assertThat(desugared).isNotSameAs(SugarSamples.class);
    assertThat(run(desugared, sample)).isEqualTo(run(SugarSamples.class, sample));
  }

  private static Object run(Class<?> samples, String name) throws ReflectiveOperationException {
    Method sample = samples.getDeclaredMethod(name);
    sample.setAccessible(true);
    return sample.invoke(null);
  }

  @Test
  void onlySerializableLambdasAndInheritedMethodsAreLeftToJava() {
    String heir = path(SugarSamples.Heir.class);

    assertThat(bootstraps(heir)).containsExactly("metafactory", "altMetafactory", "altMetafactory");
    assertThat(files.keySet().stream().filter(file -> !file.equals(heir)).flatMap(this::bootstraps))
        .isEmpty();
  }

  private Stream<String> bootstraps(String file) {
    ClassNode type = new ClassNode();
    new ClassReader(files.get(file)).accept(type, 0);
    return type.methods.stream()
        .flatMap(method -> Stream.of(method.instructions.toArray()))
        .filter(InvokeDynamicInsnNode.class::isInstance)
        .map(site -> ((InvokeDynamicInsnNode) site).bsm.getName());
  }

  /** Knows the desugared classes and the JDK. */
  private final class Loader extends ClassLoader {
    Loader() {
      super(ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      byte[] file = files.get(name.replace('.', '/') + ".class");
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      return defineClass(name, file, 0, file.length);
    }
  }
}
