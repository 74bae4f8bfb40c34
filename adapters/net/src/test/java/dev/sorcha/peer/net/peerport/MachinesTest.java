package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachinesTest {

  /** Literals need no name look-up. */
  private static InetAddress at(String literal) throws UnknownHostException {
    return InetAddress.getByName(literal);
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, false",
    "192.0.2.1 2001:db8::1, false",
    "192.0.2.1 192.0.2.2, true",
    "2001:db8::1 192.0.2.1 2001:db8::2, true"
  })
  void nameWithSeveralAddressesOfOneFamilyIsShared(String addresses, boolean shared) {
    InetAddress[] all =
        Arrays.stream(addresses.split(" ", -1))
            .map(InetAddress::ofLiteral)
            .toArray(InetAddress[]::new);
    assertThat(Machines.areSeveral(all)).isEqualTo(shared);
  }

  @Test
  void twoAddressesOfOneFamilyMeanSeveralMachines() throws UnknownHostException {
    assertThat(Machines.areSeveral(at("192.0.2.1"), at("192.0.2.2"))).isTrue();
    assertThat(Machines.areSeveral(at("2001:db8::1"), at("2001:db8::2"))).isTrue();
  }

  @Test
  void oneAddressPerFamilyMeansOneMachine() throws UnknownHostException {
    assertThat(Machines.areSeveral(at("192.0.2.1"), at("2001:db8::1"))).isFalse();
    assertThat(Machines.areSeveral("192.0.2.1")).isFalse();
  }
}
