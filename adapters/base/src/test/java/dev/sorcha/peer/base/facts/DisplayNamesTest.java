package dev.sorcha.peer.base.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.core.model.TextWidth;
import java.text.Bidi;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DisplayNamesTest {

  private static final PeerId DEPOT = new PeerId("a".repeat(64));
  private static final PeerId OTHER = new PeerId("b".repeat(64));

  /** Returns the display name of depot in a network with one other member. */
  private static String beside(String other, String claimed) {
    return DisplayNames.of(Map.of(DEPOT, "depot", OTHER, other), Map.of(DEPOT, claimed))
        .displayName(DEPOT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Müller & Söhne",
        "東京倉庫",
        "склад",
        "مستودع ٣",
        "מחסן",
        "کتاب\u200cخانه",
        "मुंबई",
        "Dépôt",
        "Main warehouse"
      })
  void nameInAnyScriptIsKept(String name) {
    assertThat(beside("mill", name)).isEqualTo(name);
    assertThat(PrintableText.of(name, 64)).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host-7.example", "mill", "(mill)", "mi\u200bll", "\u3164"})
  void nameThatCouldBeCertifiedIsNoDisplayName(String name) {
    assertThat(beside("shop", name)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mіll",
        "МІLL",
        "ｍｉｌｌ",
        "mïll",
        "rnı11",
        "m i l l",
        "ᴍɪʟʟ",
        "𝐦𝐢𝐥𝐥",
        "mill bbbbbbbbbb",
        "東京 (mill)"
      })
  void imitationIsHiddenOnlyIfThereIsSuchAMember(String name) {
    assertThat(beside("mill", name)).isEmpty();
    assertThat(beside("shop", name)).isNotEmpty();
  }

  @Test
  void ownNameMayBeginWithThatOfAnotherMember() {
    Map<PeerId, String> members = Map.of(DEPOT, "shop-2", OTHER, "shop");

    assertThat(DisplayNames.of(members, Map.of(DEPOT, "Shop 2 東京")).displayName(DEPOT))
        .isNotEmpty();
  }

  @Test
  void nameThatTwoMembersChooseIsShownForNeither() {
    Map<PeerId, String> members = Map.of(DEPOT, "depot", OTHER, "mill");
    PeerNames same = DisplayNames.of(members, Map.of(DEPOT, "東京倉庫", OTHER, "東京 倉庫"));
    PeerNames different = DisplayNames.of(members, Map.of(DEPOT, "東京倉庫", OTHER, "大阪倉庫"));

    assertThat(same.all().values()).allMatch(name -> name.displayName().isEmpty());
    assertThat(different.label(DEPOT)).isEqualTo("東京倉庫 (depot) aaaaaaaaaa");
  }

  @Test
  void nameIsComposedAndLosesBracketsControlsAndPilesOfMarks() {
    assertThat(beside("mill", " Mu\u0308ller\u202e （Köln）❨x❩\u001b\n\ufe0f"))
        .isEqualTo("Müller Köln x");
    assertThat(beside("mill", "L'Aquila")).isEqualTo("L’Aquila");
    assertThat(beside("mill", "東" + "\u0301".repeat(9))).isEqualTo("東\u0301\u0301\u0301");
    assertThat(beside("mill", "東".repeat(99))).hasSize(64);
  }

  @Test
  void displayNameGivesWayToTheCertifiedName() {
    PeerName name = new PeerName("depot", true, "東京中央第二倉庫");

    assertThat(name.shown(15)).isEqualTo("東...庫 (depot)");
    assertThat(name.shown(14)).isEqualTo("depot");
    assertThat(new PeerName("depot", false, "東京").shown()).isEqualTo("\"depot\"?");
  }

  @Test
  void rightToLeftNameTakesNoExtraColumnsAndStaysIsolated() {
    String shown = new PeerName("depot", true, "מחסן").shown();

    assertThat(shown).isEqualTo("\u2068מחסן\u2069 (depot)");
    assertThat(TextWidth.of(shown)).isEqualTo(12);
    assertThat(PrintableText.of(shown, 64)).isEqualTo(shown);
  }

  @Test
  void figureBesideARightToLeftNameKeepsItsPlace() {
    String isolated = new PeerName("מחסן", true).shown() + " 12";
    String bare = "מחסן 12";

    assertThat(levelOfLastCharacter(isolated)).isZero();
    assertThat(levelOfLastCharacter(bare)).isPositive();
  }

  private static int levelOfLastCharacter(String line) {
    return new Bidi(line, Bidi.DIRECTION_LEFT_TO_RIGHT).getLevelAt(line.length() - 1);
  }

  @Test
  void unpairedIsolatesAndJoinersOutsideWordsAreNotPrinted() {
    assertThat(PrintableText.of("\u2069a\u2068b\u202ec\u2069 d\u200ce\u2068", 64))
        .isEqualTo("?a?b?c? d?e?");
    assertThat(PrintableText.of("\u2068abc\u2069", 3)).isEqualTo("?ab");
  }
}
