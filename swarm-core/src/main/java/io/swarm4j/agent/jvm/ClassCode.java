package io.swarm4j.agent.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** The instructions of the methods of one class, as far as {@link ExecutorTrace} needs them. */
final class ClassCode {
  enum Kind {
    LOAD,
    STORE,
    READ_FIELD,
    WRITE_FIELD,
    CALL,
    CAST,
    /** A jump that depends on whether a value is null or false. */
    TEST,
    OTHER
  }

  /**
   * One instruction.
   *
   * @param owner the class of the field or method, or the target of the cast
   * @param name the name of the field or method, or the number of the local variable
   */
  record Instruction(int offset, Kind kind, String owner, String name, String descriptor) {
    String variable() {
      return owner + "." + name;
    }
  }

  record Body(boolean isStatic, List<Instruction> instructions) {}

  private final Map<String, Body> methods = new HashMap<>();

  /** Reads a class through the loader of {@code user}. An unreadable class has no methods. */
  ClassCode(Class<?> user, String internalName) {
    try (InputStream file = user.getResourceAsStream("/" + internalName + ".class")) {
      if (file != null) {
        for (MethodModel method : ClassFile.of().parse(file.readAllBytes()).methods()) {
          String signature = method.methodName().stringValue() + method.methodType().stringValue();
          boolean isStatic = method.flags().has(AccessFlag.STATIC);
          method.code().ifPresent(code -> methods.put(signature, new Body(isStatic, decode(code))));
        }
      }
    } catch (IOException | RuntimeException unreadable) {
      LoggerFactory.getLogger(ClassCode.class).debug("cannot read {}", internalName, unreadable);
      methods.clear();
    }
  }

  Body method(String name, String descriptor) {
    return methods.getOrDefault(name + descriptor, new Body(true, List.of()));
  }

  private static List<Instruction> decode(CodeModel code) {
    List<Instruction> instructions = new ArrayList<>();
    int offset = 0;
    for (CodeElement element : code) {
      if (element instanceof java.lang.classfile.Instruction instruction) {
        instructions.add(decode(instruction, offset));
        offset += instruction.sizeInBytes();
      }
    }
    return instructions;
  }

  private static Instruction decode(java.lang.classfile.Instruction code, int at) {
    return switch (code.opcode()) {
      case ALOAD, ALOAD_0, ALOAD_1, ALOAD_2, ALOAD_3, ALOAD_W ->
          local(at, Kind.LOAD, ((LoadInstruction) code).slot());
      case ASTORE, ASTORE_0, ASTORE_1, ASTORE_2, ASTORE_3, ASTORE_W ->
          local(at, Kind.STORE, ((StoreInstruction) code).slot());
      case GETSTATIC, GETFIELD -> member(at, Kind.READ_FIELD, ((FieldInstruction) code).field());
      case PUTSTATIC, PUTFIELD -> member(at, Kind.WRITE_FIELD, ((FieldInstruction) code).field());
      case INVOKEVIRTUAL, INVOKESPECIAL, INVOKESTATIC, INVOKEINTERFACE ->
          member(at, Kind.CALL, ((InvokeInstruction) code).method());
      case CHECKCAST ->
          new Instruction(
              at, Kind.CAST, ((TypeCheckInstruction) code).type().asInternalName(), "", "");
      case IFEQ, IFNE, IFNULL, IFNONNULL -> new Instruction(at, Kind.TEST, "", "", "");
      default -> new Instruction(at, Kind.OTHER, "", "", "");
    };
  }

  private static Instruction local(int at, Kind kind, int number) {
    return new Instruction(at, kind, "", Integer.toString(number), "");
  }

  private static Instruction member(int at, Kind kind, MemberRefEntry member) {
    return new Instruction(
        at,
        kind,
        member.owner().asInternalName(),
        member.name().stringValue(),
        member.type().stringValue());
  }
}
