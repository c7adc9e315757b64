package io.swarm4j.docker;

import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import io.swarm4j.agent.LogSink.Stream;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** What the engine sends of a log, as lines with their time. */
abstract class LogFrames extends EngineStream<Frame> {
  /**
   * Also the lock of its lines: the thread that closes the stream must not wait for their reader.
   */
  private final Map<Stream, LogPieces> unfinished = new EnumMap<>(Stream.class);

  private final Map<Stream, PodmanLines> ofPodman = new EnumMap<>(Stream.class);
  private final boolean podman;

  LogFrames(boolean podman) {
    this.podman = podman;
  }

  /** A line that was put together. */
  record Line(Instant at, Stream stream, byte[] bytes) {}

  abstract void line(Line line);

  /** Called after bytes that may be the end of a line, unless more of it follow soon. */
  void mayBeAtLineEnd() {}

  /** The output of a terminal has one stream, and no frames. */
  @Override
  public final void onNext(Frame frame) {
    Stream stream = frame.getStreamType() == StreamType.STDERR ? Stream.STDERR : Stream.STDOUT;
    synchronized (unfinished) {
      LogPieces pieces =
          unfinished.computeIfAbsent(
              stream, key -> new LogPieces((at, bytes) -> line(new Line(at, stream, bytes))));
      if (podman) {
        ofPodman
            .computeIfAbsent(stream, key -> new PodmanLines(pieces::add))
            .add(frame.getPayload());
      } else {
        pieces.add(frame.getPayload());
      }
      if (pieces.mayBeAtLineEnd()) {
        mayBeAtLineEnd();
      }
    }
  }

  /** Ends the lines that may be at their end. */
  final void endLines() {
    synchronized (unfinished) {
      unfinished.values().stream().filter(LogPieces::mayBeAtLineEnd).forEach(LogPieces::finish);
    }
  }

  /** What has no line end yet will never get one. */
  final void finishLines() {
    synchronized (unfinished) {
      ofPodman.values().forEach(PodmanLines::flush);
      unfinished.values().forEach(LogPieces::finish);
    }
  }
}
