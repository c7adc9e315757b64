package io.swarm4j.node.internal.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class PaddedGzipCompressorTest {
  /** The number of bytes of each frame that gRPC logs at level DEBUG. */
  private static final int LOGGED = 64;

  private static byte[] veiled(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new PaddedGzipCompressor().compress(bytes)) {
      out.write(text.getBytes(US_ASCII));
    }
    return bytes.toByteArray();
  }

  @Test
  void everyReaderOfGzipReadsIt() throws IOException {
    String text = "a secret, ".repeat(1000);

    byte[] read = new GZIPInputStream(new ByteArrayInputStream(veiled(text))).readAllBytes();

    assertThat(new String(read, US_ASCII)).isEqualTo(text);
  }

  @Test
  void leadingBytesDoNotDependOnTheMessage() throws IOException {
    assertThat(Arrays.copyOf(veiled("one secret"), LOGGED))
        .isEqualTo(Arrays.copyOf(veiled("another one"), LOGGED));
  }
}
