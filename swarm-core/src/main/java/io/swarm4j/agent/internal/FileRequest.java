package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.VolumeStorage.Layout;
import io.swarm4j.agent.internal.VolumeStorage.Name;
import io.swarm4j.archive.internal.ContentDigest;
import io.swarm4j.model.TaskId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An operation on the files of a task or a volume, which a manager requests from a node. A tar
 * archive travels as the input or the output of the request's stream.
 */
public sealed interface FileRequest {
  /** The label whose value is the id of the move or the restore that has created a volume. */
  String TRANSFER = "io.swarm4j.transfer";

  /** Checks whether the manager sends an archive. */
  default boolean hasInput() {
    return this instanceof WriteTask || this instanceof Receive || this instanceof Stage;
  }

  /** A request for the files of a task. */
  sealed interface OfTask extends FileRequest {
    TaskId task();
  }

  /** Reads a file or a folder of a task. */
  record ReadTask(TaskId task, String path) implements OfTask {}

  /** Unpacks the input in a folder of a task. */
  record WriteTask(TaskId task, String folder) implements OfTask {}

  /** A request for the files of a volume. A node runs those of one volume in order. */
  sealed interface OfVolume extends FileRequest {
    Place place();
  }

  /** Reads a volume that has no writer, or whose writing tasks are paused meanwhile. */
  record Export(Place place, boolean pauses) implements OfVolume {}

  /** Describes a volume that is to move, and fails if a container outside the swarm has it. */
  record Inspect(Place place) implements OfVolume {}

  /** Reads a volume that no container has. */
  record Send(Place place) implements OfVolume {}

  /** A request that may change a volume. */
  sealed interface Change extends OfVolume {
    Target target();

    @Override
    default Place place() {
      return target().place();
    }
  }

  /** Deletes the copy that a move may replace, and fails if the node has another one. */
  record Clear(Target target) implements Change {}

  /** Creates a volume from the input, and verifies it. */
  record Receive(Target target, Layout layout) implements Change {}

  /** Creates a staging volume from the input, verifies it, and checks that it can be installed. */
  record Stage(Target target, Map<String, String> labels) implements Change {}

  /** Replaces a volume with its staging volume. The request can be repeated after any failure. */
  record Install(Target target, String digest) implements Change {}

  /**
   * Deletes what a failed transfer has created.
   *
   * @param staged whether that is a staging volume instead of the volume itself
   */
  record Discard(Target target, boolean staged) implements Change {}

  /**
   * A volume, with what a node needs to choose among its storages if none has that volume.
   *
   * @param kind the required {@linkplain VolumeStorage#kind kind} of the storage, or an empty
   *     string
   * @param image the image of a service that mounts the volume, or an empty string
   * @param ofProject whether that service has Compose's meaning
   */
  record Place(Name volume, String kind, String image, boolean ofProject) {}

  /**
   * A volume that a transfer writes.
   *
   * @param transfer the id of the transfer, which has twelve hexadecimal digits
   * @param overwrites whether the user has asked to replace this very volume
   * @param left the digest of a former copy that may be replaced, or an empty string
   */
  record Target(Place place, String transfer, boolean overwrites, String left) {
    public Target withKind(String kind) {
      return new Target(
          new Place(place.volume(), kind, place.image(), place.ofProject()),
          transfer,
          overwrites,
          left);
    }
  }

  /**
   * The result of a request.
   *
   * @param digest the digest of the files that were read or written, or an empty string
   * @param kind the kind of the storage of an inspected volume, or an empty string
   * @param layout the layout of an inspected volume, or null
   */
  record Result(String digest, String kind, @Nullable Layout layout) {
    public static final Result NONE = new Result("", "", null);

    public static Result of(ContentDigest digest) {
      return new Result(digest.toString(), "", null);
    }
  }
}
