package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the commands that configure encrypted overlays. The kernel is faked, so it needs no IPsec
 * support.
 */
class EncryptionTest {
  private static final int PORT = 4789;
  private static final Ip A = Ip.parse("10.77.0.1");
  private static final Ip B = Ip.parse("10.77.0.2");
  private static final Ip C = Ip.parse("10.77.0.3");

  private final List<String> told = new ArrayList<>();
  private final StringBuilder listed = new StringBuilder();
  private final Ipsec ipsec =
      new Ipsec(
          NetworkNamespace.OWN,
          (command, input) -> {
            told.add(String.join(" ", command) + " <- " + input);
            return command.contains("list") ? listed.toString() : "";
          });

  private static List<OverlayKey> keys(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(i -> new OverlayKey(i, Payload.of("secret of key " + i), Instant.EPOCH))
        .toList();
  }

  private static KernelConfig config(boolean encrypted, List<OverlayKey> keys, Ip... others) {
    List<Remote> remotes = new ArrayList<>();
    for (int i = 0; i < others.length; i++) {
      remotes.add(new Remote(Ip.v4(10, 0, 9, 4 + i), others[i]));
    }
    Overlay overlay =
        new Overlay(
            4097, Subnet.parse("10.0.9.0/24"), Ip.parse("10.0.9.101"), null, remotes, encrypted);
    return new KernelConfig(
        1, List.of(overlay), List.of(), Set.of(), List.of(), keys, 0, Set.of(), Isolation.NONE);
  }

  private static Encryption at(Ip node, KernelConfig config) {
    return Encryption.of(node, node, PORT, config);
  }

  @Test
  void aNodeWhoseAddressIsTranslatedHasTheSameSecretsUnderThatOfItsHost() {
    KernelConfig config = config(true, keys(1, 3), B);
    Encryption plain = at(A, config);

    Encryption translated = Encryption.of(A, Ip.parse("192.168.0.5"), PORT, config);

    assertThat(translated.states().values())
        .containsExactlyInAnyOrderElementsOf(plain.states().values());
    assertThat(translated.states().keySet())
        .allMatch(id -> plain.states().containsKey(id.replace("192.168.0.5", A.toString())))
        .allMatch(id -> id.contains("192.168.0.5"));
    assertThat(translated.policies().toString()).doesNotContain(A.toString());
  }

  @Test
  void bothEndsWorkOutTheSameAndEachDirectionHasItsOwn() {
    Encryption a = at(A, config(true, keys(1, 3), B));
    Encryption b = at(B, config(true, keys(1, 3), A));
    assertThat(a.states()).isEqualTo(b.states()).hasSize(6);
    assertThat(a.states().values()).doesNotHaveDuplicates();
    assertThat(a.states().keySet())
        .allMatch(id -> id.matches("src \\S+ dst \\S+ proto esp spi 0x[0-9a-f]{8}"));
    assertThat(at(A, config(true, keys(1, 3), B, C)).states())
        .hasSize(12)
        .containsAllEntriesOf(a.states());
  }

  @Test
  void theLastButOneKeyEncryptsAndNothingElseOfTheTrafficIsTouched() {
    Encryption before = at(A, config(true, keys(1, 2), B));
    Encryption after = at(A, config(true, keys(1, 3), B));
    assertThat(before.policies().keySet())
        .isEqualTo(after.policies().keySet())
        .containsExactly(
            "src 10.77.0.1/32 dst 10.77.0.2/32 proto udp dport 4789 dir out mark 0x53344a mask"
                + " 0xffffffff");
    String policy = before.policies().values().iterator().next();
    assertThat(policy).isNotEqualTo(after.policies().values().iterator().next());
    String byFirst = at(A, config(true, keys(1, 1), B)).policies().values().iterator().next();
    assertThat(policy).isEqualTo(byFirst);
  }

  @Test
  void thereIsNothingWithoutEncryptedOverlaysPeersOrKeys() {
    assertThat(at(A, config(false, keys(1, 3), B))).isEqualTo(Encryption.NONE);
    assertThat(at(A, config(true, keys(1, 3)))).isEqualTo(Encryption.NONE);
    assertThat(at(A, config(true, List.of(), B))).isEqualTo(Encryption.NONE);
    assertThat(EncryptionTable.of(config(false, keys(1, 3), B), PORT, Family.V4).networks())
        .isEmpty();
  }

  @Test
  void aRotationAddsBeforeItChangesAndRemovesLast() {
    KernelConfig before = config(true, keys(1, 3), B);
    KernelConfig after = config(true, keys(2, 4), B);
    EncryptionTable table = EncryptionTable.of(before, PORT, Family.V4);
    ipsec.begin(at(A, before), at(A, after), table, table);
    assertThat(told).hasSize(1);
    List<String> begun = told.get(0).lines().toList();
    assertThat(begun).hasSize(3);
    assertThat(begun.subList(0, 2)).allMatch(line -> line.contains("xfrm state add src"));
    assertThat(begun.get(2)).startsWith("xfrm policy update src 10.77.0.1/32 dst 10.77.0.2/32");

    told.clear();
    ipsec.end(at(A, before), at(A, after), table, table);
    assertThat(told).hasSize(1);
    assertThat(told.get(0).lines())
        .hasSize(2)
        .allMatch(line -> line.contains("xfrm state delete src"));
  }

  @Test
  void packetsAreMarkedFromBeforeAnOverlayIsCreatedUntilItIsRemoved() {
    KernelConfig plain = config(false, keys(1, 3), B);
    KernelConfig encrypted = config(true, keys(1, 3), B);
    EncryptionTable none = EncryptionTable.of(plain, PORT, Family.V4);
    EncryptionTable marks = EncryptionTable.of(encrypted, PORT, Family.V4);
    ipsec.begin(at(A, plain), at(A, encrypted), none, marks);
    assertThat(told.get(told.size() - 1))
        .contains("networks { 0x1001 }", "meta ipsec missing drop", "meta mark set 0x0053344a");
    told.clear();
    ipsec.begin(at(A, encrypted), at(A, plain), marks, none);
    assertThat(told).isEmpty();
    ipsec.end(at(A, encrypted), at(A, plain), marks, none);
    assertThat(told.get(0)).contains("delete table ip swarm4j_esp").doesNotContain("0x1001");
    assertThat(told.get(1)).contains("xfrm policy delete", "xfrm state delete");
  }

  @Test
  void aNodeThatStartsWithoutPeersStillMarksThePacketsOfItsEncryptedNetworks() {
    KernelConfig alone = config(true, keys(1, 1));

    ipsec.replace(at(A, alone), EncryptionTable.of(alone, PORT, Family.V4));

    assertThat(told)
        .filteredOn(line -> line.startsWith("nft"))
        .last()
        .asString()
        .contains("networks { 0x1001 }");
  }

  /** Adds a security association to the fake kernel's listing, in the format of iproute2 6.15. */
  private void list(String id, long sent) {
    listed.append(
        """
        %s reqid 5452874 mode transport
        \treplay-window 0
        \taead rfc4106(gcm(aes)) <<Keys hidden>> 128
        \tanti-replay context: seq 0x0, oseq 0x%s, bitmap 0x00000000
        \tsel src 0.0.0.0/0 dst 0.0.0.0/0
        """
            .formatted(id.replace(" proto", "\n\tproto"), Long.toHexString(sent)));
  }

  private List<String> stateChanges() {
    return told.stream()
        .flatMap(each -> each.substring(each.indexOf("<- ") + 3).lines())
        .filter(line -> line.startsWith("xfrm state"))
        .map(line -> line.replaceFirst(" reqid.*", ""))
        .toList();
  }

  @Test
  void securityAssociationIsRenewedAfterHalfOfItsPackets() {
    Encryption inForce = at(A, config(true, keys(1, 1), B));
    List<String> ids = List.copyOf(inForce.states().keySet());
    list(ids.get(0), 1L << 31);
    list(ids.get(1), (1L << 31) - 1);

    assertThat(ipsec.renewWorn(inForce)).isEqualTo(1);

    assertThat(stateChanges())
        .containsExactly("xfrm state delete " + ids.get(0), "xfrm state add " + ids.get(0));
  }

  @Test
  void aNodeThatStartsAgainLeavesTheAssociationsInUseAlone() {
    KernelConfig after = config(true, keys(2, 4), B);
    Set<String> old = at(A, config(true, keys(1, 1), B)).states().keySet();
    Set<String> fresh = at(A, config(true, keys(4, 4), B)).states().keySet();
    at(A, config(true, keys(1, 3), B)).states().keySet().forEach(id -> list(id, 7));

    ipsec.replace(at(A, after), EncryptionTable.of(after, PORT, Family.V4));

    assertThat(stateChanges())
        .containsExactlyElementsOf(
            Stream.concat(
                    fresh.stream().map(id -> "xfrm state add " + id).sorted(),
                    old.stream().map(id -> "xfrm state delete " + id).sorted())
                .toList());
  }

  @Test
  void anEncryptedOverlayCarriesSmallerPackets() {
    Overlay overlay = config(true, keys(1, 1), B).overlays().get(0);
    assertThat(overlay.mtu(1450)).isEqualTo(1410);
    assertThat(config(false, keys(1, 1), B).overlays().get(0).mtu(1450)).isEqualTo(1450);
  }

  @Test
  void toStringHidesKeyMaterial() {
    Encryption encryption = at(A, config(true, keys(1, 3), B));
    String material =
        encryption.states().values().iterator().next().replaceAll(".*0x(\\S+) 128", "$1");
    assertThat(material).hasSize(40);
    assertThat(encryption.toString()).doesNotContain(material);
    assertThat(config(true, keys(1, 3), B).toString()).doesNotContain("secret of key");
  }
}
