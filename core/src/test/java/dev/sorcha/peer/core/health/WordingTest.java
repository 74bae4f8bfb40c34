package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WordingTest {

  @Test
  void refusalNamesTheClockOfThePeerThatRefused() {
    assertThat(Wording.ofRefusal("the peer's certificate expired (this clock says 2028-02-06)"))
        .isEqualTo("this node's certificate expired (the peer's clock says 2028-02-06)");
  }
}
