package io.swarm4j.node.internal.rpc;

import static java.util.Objects.requireNonNull;

import io.swarm4j.raft.internal.ratis.RatisInternals;
import java.lang.reflect.Field;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameReader;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Headers;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2InboundFrameLogger;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Decodes the headers of requests, and rejects a header whose name contains a percent sign. gRPC
 * allows no such name.
 *
 * <p>The Netty inside Ratis uses the name of an invalid header as a format string, so a width in
 * that name would make it allocate a string of any size (CVE-2026-147423).
 */
final class CheckedHeadersDecoder extends DefaultHttp2HeadersDecoder {

  private CheckedHeadersDecoder(long maxHeaderListSize) {
    super(true, maxHeaderListSize);
  }

  /**
   * Replaces the headers decoder of a connection that has not read any frame yet. This needs
   * reflection, because gRPC has no option for it.
   *
   * @throws io.swarm4j.model.SwarmException if the private fields of Netty have changed
   */
  static void install(Http2ConnectionDecoder connection) {
    Fields fields = Fields.resolve();
    try {
      Object logger = requireNonNull(fields.frameReader().get(connection));
      Http2FrameReader reader = (Http2FrameReader) requireNonNull(fields.reader().get(logger));
      long maxSize = reader.configuration().headersConfiguration().maxHeaderListSize();
      fields.headersDecoder().set(reader, new CheckedHeadersDecoder(maxSize));
    } catch (IllegalAccessException | IllegalArgumentException changed) {
      throw RatisInternals.unsupported(changed);
    }
  }

  /** The private fields of Netty that lead from a connection to its headers decoder. */
  record Fields(Field frameReader, Field reader, Field headersDecoder) {
    static Fields resolve() {
      try {
        return new Fields(
            RatisInternals.open(
                DefaultHttp2ConnectionDecoder.class.getDeclaredField("frameReader")),
            RatisInternals.open(Http2InboundFrameLogger.class.getDeclaredField("reader")),
            RatisInternals.open(DefaultHttp2FrameReader.class.getDeclaredField("headersDecoder")));
      } catch (NoSuchFieldException | RuntimeException missing) {
        throw RatisInternals.unsupported(missing);
      }
    }
  }

  @Override
  protected Http2Headers newHeaders() {
    return new DefaultHttp2Headers(true, numberOfHeadersGuess()) {
      @Override
      public Http2Headers add(CharSequence name, CharSequence value) {
        if (AsciiString.indexOf(name, '%', 0) >= 0) {
          // Netty formats the message of this type of exception safely.
          throw new IllegalArgumentException("the name of a header must not contain '%'");
        }
        return super.add(name, value);
      }
    };
  }
}
