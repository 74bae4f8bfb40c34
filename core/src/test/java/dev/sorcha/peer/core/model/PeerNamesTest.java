package dev.sorcha.peer.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PeerNamesTest {

  private static final PeerId MEMBER = new PeerId("a".repeat(64));
  private static final PeerId OUTSIDER = new PeerId("b".repeat(64));

  @Test
  void certifiedNameHidesTheClaimedOneAndAClaimedNameIsMarked() {
    PeerNames names = PeerNames.of(Map.of(MEMBER, "lab"), Map.of(MEMBER, "shop", OUTSIDER, "lab"));

    assertThat(names.label(MEMBER)).isEqualTo("lab aaaaaaaaaa");
    assertThat(names.label(OUTSIDER)).isEqualTo("\"lab\"? bbbbbbbbbb");
  }

  @Test
  void peerWithoutANameHasOnlyItsShortId() {
    assertThat(PeerNames.of(Map.of(), Map.of(OUTSIDER, " ")).label(OUTSIDER))
        .isEqualTo("bbbbbbbbbb");
  }

  @Test
  void nameCannotEndItsMarkMoveTheCursorOrReorderText() {
    assertThat(new PeerName("a\" \u001b[2J\n\u202eB\u00fcro", false).shown())
        .isEqualTo("\"a_ _[2J__B\u00fcro\"?");
  }

  @Test
  void shortenedNameKeepsItsEndAndItsMark() {
    assertThat(new PeerName("warehouse-north-17", false).shown(14)).isEqualTo("\"ware...h-17\"?");
    assertThat(new PeerName("warehouse-north-17", true).shown(14)).isEqualTo("wareh...th-17");
  }

  @Test
  void lettersOfOtherScriptsAreKept() {
    for (String name : List.of("東京データ・センター１", "서울", "Київ", "मुंबई", "ที่นี่", "𠮷田")) {
      assertThat(new PeerName(name, false).shown()).isEqualTo('"' + name + "\"?");
    }
  }

  @Test
  void blankAndQuoteLikeLettersAndPilesOfMarksAreReplaced() {
    assertThat(new PeerName("\u0301\u3164\u02ee\u201d\u202e\u200b\ud800", true).shown())
        .isEqualTo("_______");
    assertThat(new PeerName("a" + "\u0301".repeat(5), true).shown())
        .isEqualTo("a\u0301\u0301\u0301__");
  }

  @Test
  void nameIsShortenedByColumnsAndBetweenCharacters() {
    assertThat(new PeerName("𠮷".repeat(9) + "7", false).shown(14)).isEqualTo("\"𠮷𠮷...𠮷7\"?");
    String accented = "e\u0301";
    assertThat(new PeerName(accented.repeat(11), true).shown(10))
        .isEqualTo(accented.repeat(3) + "..." + accented.repeat(3));
  }
}
