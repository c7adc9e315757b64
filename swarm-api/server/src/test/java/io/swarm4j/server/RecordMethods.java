package io.swarm4j.server;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/**
 * The code of a record's {@code equals}, {@code hashCode} and {@code toString}, with the results of
 * {@link java.lang.runtime.ObjectMethods}.
 */
final class RecordMethods {
  private static final Type OBJECTS = Type.getType(Objects.class);
  private static final Type OBJECT = Type.getType(Object.class);
  private static final Type TEXT = Type.getType(StringBuilder.class);
  private static final Method APPEND = Method.getMethod("StringBuilder append(Object)");
  private static final int HASH_FACTOR = 31;

  private final Type record;
  private final List<Handle> fields;
  private final GeneratorAdapter code;

  private RecordMethods(InvokeDynamicInsnNode site, GeneratorAdapter code) {
    this.record = (Type) site.bsmArgs[0];
    this.fields = Arrays.stream(site.bsmArgs).skip(2).map(Handle.class::cast).toList();
    this.code = code;
  }

  /** Whether the call site is one of them. */
  static boolean covers(InvokeDynamicInsnNode site) {
    return site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods");
  }

  /** Writes the body of a static method that takes and returns what the call site does. */
  static void write(InvokeDynamicInsnNode site, GeneratorAdapter code) {
    RecordMethods methods = new RecordMethods(site, code);
    switch (site.name) {
      case "equals" -> methods.writeEquals();
      case "hashCode" -> methods.writeHashCode();
      case "toString" -> methods.writeToString();
      default -> throw new IllegalArgumentException("records have no method " + site.name);
    }
  }

  private void writeEquals() {
    Label different = code.newLabel();
    code.loadArg(1);
    code.instanceOf(record);
    code.ifZCmp(GeneratorAdapter.EQ, different);
    for (Handle field : fields) {
      Type type = load(0, field);
      load(1, field);
      if (isPrimitive(type)) {
        code.invokeStatic(box(type), new Method("compare", Type.INT_TYPE, new Type[] {type, type}));
        code.ifZCmp(GeneratorAdapter.NE, different);
      } else {
        code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
        code.ifZCmp(GeneratorAdapter.EQ, different);
      }
    }
    code.push(true);
    code.returnValue();
    code.mark(different);
    code.visitFrame(Opcodes.F_NEW, 0, new Object[0], 0, new Object[0]);
    code.push(false);
    code.returnValue();
  }

  private void writeHashCode() {
    code.push(0);
    for (Handle field : fields) {
      code.push(HASH_FACTOR);
      code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
      Type type = load(0, field);
      code.invokeStatic(
          isPrimitive(type) ? box(type) : OBJECTS,
          new Method("hashCode", Type.INT_TYPE, new Type[] {isPrimitive(type) ? type : OBJECT}));
      code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
    }
    code.returnValue();
  }

  private void writeToString() {
    code.newInstance(TEXT);
    code.dup();
    code.push(record);
    code.invokeVirtual(Type.getType(Class.class), Method.getMethod("String getSimpleName()"));
    code.invokeConstructor(TEXT, Method.getMethod("void <init>(String)"));
    append("[");
    String separator = "";
    for (Handle field : fields) {
      append(separator + field.getName() + "=");
      code.valueOf(load(0, field));
      code.invokeVirtual(TEXT, APPEND);
      separator = ", ";
    }
    append("]");
    code.invokeVirtual(TEXT, Method.getMethod("String toString()"));
    code.returnValue();
  }

  private void append(String text) {
    code.push(text);
    code.invokeVirtual(TEXT, APPEND);
  }

  private Type load(int argument, Handle field) {
    Type type = Type.getType(field.getDesc());
    code.loadArg(argument);
    code.checkCast(record);
    code.getField(record, field.getName(), type);
    return type;
  }

  private static boolean isPrimitive(Type type) {
    return type.getSort() < Type.ARRAY;
  }

  private static Type box(Type primitive) {
    return Type.getType(
        switch (primitive.getSort()) {
          case Type.BOOLEAN -> Boolean.class;
          case Type.CHAR -> Character.class;
          case Type.BYTE -> Byte.class;
          case Type.SHORT -> Short.class;
          case Type.INT -> Integer.class;
          case Type.FLOAT -> Float.class;
          case Type.LONG -> Long.class;
          default -> Double.class;
        });
  }
}
