package dev.sorcha.peer.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoreExceptionTest {

  @ParameterizedTest
  @CsvSource({"No space left on device, free some space", "Permission denied, make it writable"})
  void theRemedyFitsTheCause(String cause, String remedy) {
    assertThat(
            new StoreException("log", "cannot be used", new IOException(cause), "make it writable"))
        .hasMessageContaining(cause + "); " + remedy);
  }
}
