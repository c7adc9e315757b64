package io.swarm4j.store.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WideRecordTest {
  record Wide(
      int a,
      int b,
      int c,
      int d,
      int e,
      int f,
      int g,
      int h,
      int i,
      int j,
      int k,
      int l,
      int m,
      int n,
      int o) {}

  @Test
  void aRecordWithThreeBytesOfPresenceAndOnlyItsFirstComponentIsReadBack() {
    RecordCodec codec = RecordCodec.create();
    Wide wide = new Wide(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    assertThat(codec.decode(Wide.class, codec.encode(Wide.class, wide))).isEqualTo(wide);
  }
}
