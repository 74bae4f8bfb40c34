package dev.sorcha.peer.net.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A permitted key works in the handshake with every node. */
final class KeyStrengthTest {

  @ParameterizedTest
  @CsvSource({"secp256r1, true", "secp384r1, true", "secp521r1, false"})
  void permitsCurvesOfBothTlsLibraries(String curve, boolean permitted) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec(curve));

    assertThat(KeyStrength.suffices(generator.generateKeyPair().getPublic())).isEqualTo(permitted);
  }

  @Test
  void refusesEdwardsKeys() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");

    assertThat(KeyStrength.suffices(generator.generateKeyPair().getPublic())).isFalse();
  }
}
