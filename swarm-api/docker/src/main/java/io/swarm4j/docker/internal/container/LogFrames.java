package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.docker.internal.client.EngineStream;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/**
 * Base class for log streams from the engine, which assembles the received frames into timestamped
 * lines.
 */
abstract class LogFrames extends EngineStream<Frame> {
  /**
   * The type of the frame in which the engine reports its own error. docker-java passes it on as
   * raw output.
   */
  private static final byte ENGINE_ERROR = 3;

  /**
   * The incomplete last line of standard output and of standard error. This map is also the lock
   * that is held while lines are delivered. Locking this object instead would make a thread that
   * closes the log wait for a slow reader.
   */
  private final Map<Stream, LogPieces> unfinished = new EnumMap<>(Stream.class);

  private final Map<Stream, PodmanLines> ofPodman = new EnumMap<>(Stream.class);
  private final boolean podman;
  private boolean hasRawOutput;

  LogFrames(boolean podman) {
    this.podman = podman;
  }

  /** A complete log line with its timestamp. */
  record Line(Instant at, Stream stream, byte[] bytes) {}

  abstract void line(Line line);

  /**
   * Called when a long line may have been received completely. The {@code local} log driver sends
   * no terminator after the last piece of a long line. The line must therefore be treated as
   * complete if no more bytes arrive soon.
   */
  void mayBeAtLineEnd() {}

  /**
   * Adds a frame to the current line of its stream. The output of a terminal has no separate
   * streams and is treated as stdout.
   */
  @Override
  public final void onNext(Frame frame) {
    if (frame.getStreamType() == StreamType.RAW && !hasRawOutput) {
      hasRawOutput = true;
      if (frame.getPayload().length > 0 && frame.getPayload()[0] == ENGINE_ERROR) {
        throw new IllegalStateException("the engine cannot read its log file");
      }
    }
    Stream stream = frame.getStreamType() == StreamType.STDERR ? Stream.STDERR : Stream.STDOUT;
    synchronized (unfinished) {
      LogPieces pieces =
          unfinished.computeIfAbsent(
              stream, _ -> new LogPieces((at, bytes) -> line(new Line(at, stream, bytes))));
      if (podman) {
        ofPodman.computeIfAbsent(stream, _ -> new PodmanLines(pieces::add)).add(frame.getPayload());
      } else {
        pieces.add(frame.getPayload());
      }
      if (pieces.mayBeAtLineEnd()) {
        mayBeAtLineEnd();
      }
    }
  }

  /**
   * Delivers the buffered long lines that appear to be complete. This is called when the stream
   * pauses. The {@code local} log driver omits the terminator of a line that it has split into
   * pieces, so only a pause shows that such a line has ended.
   */
  final void endLines() {
    synchronized (unfinished) {
      unfinished.values().stream().filter(LogPieces::mayBeAtLineEnd).forEach(LogPieces::finish);
    }
  }

  /** Delivers all incomplete lines, because the stream has ended. */
  final void finishLines() {
    synchronized (unfinished) {
      ofPodman.values().forEach(PodmanLines::flush);
      unfinished.values().forEach(LogPieces::finish);
    }
  }
}
