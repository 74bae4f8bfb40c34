package dev.sorcha.peer.api.http.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.MemberHealth;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberSignsTest {

  @ParameterizedTest
  @CsvSource({
    "unverified, UNVERIFIED, unverified",
    "unverified, ONLINE, online",
    "failing, SILENT, silent",
    "slow, ONLINE, slow",
    "gone, ONLINE, gone"
  })
  void networkStatusDecidesUnlessThisNodeKnowsBetter(
      String own, MemberHealth.State state, String expected) {
    assertThat(new NetworkRoutes.Signs(false, Optional.empty(), own).or(state).status())
        .isEqualTo(expected);
  }
}
