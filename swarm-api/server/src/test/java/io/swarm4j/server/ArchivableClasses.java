package io.swarm4j.server;

import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/** Brings class files to the format of Java 6, the oldest that Java takes into its archives. */
final class ArchivableClasses {
  private ArchivableClasses() {}

  static byte[] renewed(byte[] file) {
    ClassReader old = new ClassReader(file);
    ClassWriter renewed = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
    old.accept(
        new ClassVisitor(Opcodes.ASM9, renewed) {
          @Override
          public void visit(
              int version,
              int access,
              String name,
              @Nullable String signature,
              @Nullable String superName,
              String @Nullable [] interfaces) {
            int major = Math.max(version & 0xFFFF, Opcodes.V1_6);
            super.visit(major, access, name, signature, superName, interfaces);
          }
        },
        ClassReader.SKIP_FRAMES);
    return renewed.toByteArray();
  }
}
