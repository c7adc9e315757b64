package io.swarm4j.node.internal.rpc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameReader;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Headers;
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
   * @throws IllegalStateException if the private fields of Netty have changed
   */
  static void install(Http2ConnectionDecoder connection) {
    try {
      Object logger = requireNonNull(field(connection, "frameReader").get(connection));
      Http2FrameReader reader =
          (Http2FrameReader) requireNonNull(field(logger, "reader").get(logger));
      long maxSize = reader.configuration().headersConfiguration().maxHeaderListSize();
      field(reader, "headersDecoder").set(reader, new CheckedHeadersDecoder(maxSize));
    } catch (ReflectiveOperationException changed) {
      throw new IllegalStateException(
          "the check of HTTP/2 headers does not fit this version of ratis-thirdparty-misc;"
              + " use the version that swarm-node depends on",
          changed);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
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
