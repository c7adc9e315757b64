package io.swarm4j.agent.jvm;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The instructions of the methods of one class, as far as {@link ExecutorTrace} needs them. The
 * format is that of chapters 4 and 6 of the JVM specification.
 */
final class ClassCode {
  /** The length of each instruction by opcode, or 0 if the length varies. */
  private static final String LENGTHS =
      "1111111111111111"
          + "2323322222111111"
          + "1111111111111111"
          + "1111112222211111"
          + "1111111111111111"
          + "1111111111111111"
          + "1111111111111111"
          + "1111111111111111"
          + "1111311111111111"
          + "1111111113333333"
          + "3333333332001111"
          + "1133333335532311"
          + "3311043355";

  private static final int IINC = 132;
  private static final int TABLESWITCH = 170;
  private static final int LOOKUPSWITCH = 171;
  private static final int WIDE = 196;
  private static final int ACC_STATIC = 8;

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
  private String[] texts = {};

  /** The one or two indexes to which each entry of the constant pool refers. */
  private int[] links = {};

  /** Reads a class through the loader of {@code user}. An unreadable class has no methods. */
  ClassCode(Class<?> user, String internalName) {
    try (InputStream file = user.getResourceAsStream("/" + internalName + ".class")) {
      if (file != null) {
        read(new DataInputStream(new ByteArrayInputStream(file.readAllBytes())));
      }
    } catch (IOException | RuntimeException unreadable) {
      LoggerFactory.getLogger(ClassCode.class).debug("cannot read {}", internalName, unreadable);
      methods.clear();
    }
  }

  Body method(String name, String descriptor) {
    return methods.getOrDefault(name + descriptor, new Body(true, List.of()));
  }

  private void read(DataInputStream in) throws IOException {
    in.skipNBytes(8); // The magic number and the version.
    readConstants(in);
    in.skipNBytes(6); // The flags, the class and its superclass.
    in.skipNBytes(2L * in.readUnsignedShort()); // The interfaces.
    readMembers(in); // The fields.
    readMembers(in);
  }

  private void readConstants(DataInputStream in) throws IOException {
    texts = new String[in.readUnsignedShort()];
    links = new int[texts.length];
    for (int i = 1; i < texts.length; i++) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts[i] = in.readUTF();
        case 7, 8, 16, 19, 20 -> links[i] = in.readUnsignedShort();
        case 3, 4, 9, 10, 11, 12, 17, 18 -> links[i] = in.readInt();
        case 15 -> in.skipNBytes(3);
        case 5, 6 -> {
          in.skipNBytes(8);
          i++; // A long or a double takes two entries.
        }
        default -> throw new IOException("the constant pool has the unknown tag " + tag);
      }
    }
  }

  private void readMembers(DataInputStream in) throws IOException {
    for (int members = in.readUnsignedShort(); members > 0; members--) {
      boolean isStatic = (in.readUnsignedShort() & ACC_STATIC) != 0;
      String signature = texts[in.readUnsignedShort()] + texts[in.readUnsignedShort()];
      for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
        String name = texts[in.readUnsignedShort()];
        ByteBuffer content = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        if (name.equals("Code")) {
          ByteBuffer code = content.slice(8, content.getInt(4));
          List<Instruction> instructions = new ArrayList<>();
          for (int at = 0; at < code.limit(); at = next(code, at)) {
            instructions.add(decode(code, at));
          }
          methods.put(signature, new Body(isStatic, instructions));
        }
      }
    }
  }

  private static int next(ByteBuffer code, int at) {
    int opcode = code.get(at) & 0xff;
    int table = (at + 4) & ~3;
    return switch (opcode) {
      case TABLESWITCH -> table + 16 + 4 * (code.getInt(table + 8) - code.getInt(table + 4));
      case LOOKUPSWITCH -> table + 8 + 8 * code.getInt(table + 4);
      case WIDE -> at + ((code.get(at + 1) & 0xff) == IINC ? 6 : 4);
      default -> at + LENGTHS.charAt(opcode) - '0';
    };
  }

  private Instruction decode(ByteBuffer code, int at) {
    int opcode = code.get(at) & 0xff;
    return switch (opcode) {
      case 25 -> local(at, Kind.LOAD, code.get(at + 1) & 0xff);
      case 42, 43, 44, 45 -> local(at, Kind.LOAD, opcode - 42);
      case 58 -> local(at, Kind.STORE, code.get(at + 1) & 0xff);
      case 75, 76, 77, 78 -> local(at, Kind.STORE, opcode - 75);
      case 178, 180 -> member(at, Kind.READ_FIELD, code.getChar(at + 1));
      case 179, 181 -> member(at, Kind.WRITE_FIELD, code.getChar(at + 1));
      case 182, 183, 184, 185 -> member(at, Kind.CALL, code.getChar(at + 1));
      case 192 -> new Instruction(at, Kind.CAST, texts[links[code.getChar(at + 1)]], "", "");
      case 153, 154, 198, 199 -> new Instruction(at, Kind.TEST, "", "", "");
      default -> new Instruction(at, Kind.OTHER, "", "", "");
    };
  }

  private static Instruction local(int at, Kind kind, int number) {
    return new Instruction(at, kind, "", Integer.toString(number), "");
  }

  private Instruction member(int at, Kind kind, int index) {
    String owner = texts[links[links[index] >>> 16]];
    int nameAndType = links[links[index] & 0xffff];
    return new Instruction(at, kind, owner, texts[nameAndType >>> 16], texts[nameAndType & 0xffff]);
  }
}
