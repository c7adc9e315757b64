package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.SwarmException;
import io.swarm4j.os.internal.JarVersions;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives access to the private members of Ratis on which safety depends. All members are resolved
 * when a manager starts, so that another version of Ratis cannot fail in a rare election instead.
 * Add a member only if data is at stake.
 */
public final class RatisInternals {
  private static final Logger LOG = LoggerFactory.getLogger(RatisInternals.class);

  static final String TESTED = "3.3.1";
  static final String TESTED_THIRD_PARTY = "1.1.0";

  private static final String THIRD_PARTY = "ratis-thirdparty-misc";
  private static final List<String> ARTIFACTS =
      List.of(
          "ratis-common",
          "ratis-proto",
          "ratis-server-api",
          "ratis-server",
          "ratis-grpc",
          THIRD_PARTY);
  private static final String SERVER = "org.apache.ratis.server.";
  static final String REMEDY =
      "Use Ratis "
          + TESTED
          + " with "
          + THIRD_PARTY
          + " "
          + TESTED_THIRD_PARTY
          + ", for example by importing io.swarm4j:swarm4j-bom";

  private static @Nullable RatisInternals resolved;

  final Method startAsPeer;
  final Method getState;
  final Method changeToFollower;
  final Method getVotedFor;
  final Method grantVote;
  final Method persistMetadata;
  final Field metaFile;
  final Field metaFileReference;
  final ShortageInternals shortages;

  RatisInternals(ClassLoader loader) {
    try {
      Class<?> server = loader.loadClass(SERVER + "impl.RaftServerImpl");
      Class<?> state = loader.loadClass(SERVER + "impl.ServerState");
      startAsPeer = open(server.getDeclaredMethod("startAsPeer", RaftPeerRole.class));
      getState = open(server.getDeclaredMethod("getState"));
      changeToFollower =
          open(
              server.getDeclaredMethod(
                  "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class));
      getVotedFor = open(state.getDeclaredMethod("getVotedFor"));
      grantVote = open(state.getDeclaredMethod("grantVote", RaftPeerId.class));
      persistMetadata = open(state.getDeclaredMethod("persistMetadata"));
      metaFile =
          open(loader.loadClass(SERVER + "storage.RaftStorageImpl").getDeclaredField("metaFile"));
      metaFileReference = open(metaFile.getType().getDeclaredField("ref"));
      if (!isTestedVersion(loader)) {
        LinkCheck.run(loader);
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError missing) {
      throw unsupported(missing);
    }
    shortages = new ShortageInternals(loader);
  }

  /**
   * Checks whether a channel of gRPC refuses all calls for ever. gRPC puts a channel into that
   * state after any error in its bookkeeping, such as a thread that could not be started.
   */
  public boolean hasPanicked(Object channel) {
    ShortageInternals.Channels fields = shortages.channels;
    try {
      return fields != null && fields.panicMode().getBoolean(fields.wrapped().get(channel));
    } catch (IllegalAccessException | IllegalArgumentException otherKindOfChannel) {
      return false;
    }
  }

  /** Makes a private member accessible, and returns the member. */
  public static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }

  /**
   * Returns the resolved members. The first call also warns of an untested version of Ratis.
   *
   * @throws SwarmException if Ratis lacks one of these members, or a method that this module calls
   */
  public static synchronized RatisInternals resolve() {
    if (resolved == null) {
      ClassLoader loader = RatisInternals.class.getClassLoader();
      versionWarning(loader).ifPresent(LOG::warn);
      resolved = new RatisInternals(loader);
    }
    return resolved;
  }

  /** Checks the versions in the jars. A repackaged jar may have lost them. */
  private static boolean isTestedVersion(ClassLoader loader) {
    return versionWarning(loader).isEmpty()
        && !JarVersions.of("org.apache.ratis", "ratis-server", loader).isEmpty();
  }

  static Optional<String> versionWarning(ClassLoader loader) {
    List<String> untested = new ArrayList<>();
    for (String artifact : ARTIFACTS) {
      for (String version : JarVersions.of("org.apache.ratis", artifact, loader)) {
        if (!version.equals(artifact.equals(THIRD_PARTY) ? TESTED_THIRD_PARTY : TESTED)) {
          untested.add(artifact + " " + version);
        }
      }
    }
    return untested.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Swarm4J has not been tested with "
                + String.join(", ", untested)
                + ", and the safety of its data depends on details of Ratis. "
                + REMEDY);
  }

  /** Creates the error for a member that this version of Ratis lacks. */
  public static SwarmException unsupported(Throwable missing) {
    return new SwarmException(
        "Swarm4J cannot run safely on the version of Ratis on the class path ("
            + missing
            + "). "
            + REMEDY,
        missing);
  }
}
