package dev.sorcha.peer.api.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.sorcha.peer.support.ForcedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApiTokenTest {

  @TempDir Path dataDir = Path.of("");

  @Test
  void isMadeOnceAndReadAfterwards() throws IOException {
    ApiToken made = ApiToken.loadOrCreate(dataDir);

    assertThat(made.text()).hasSize(43);
    assertThat(ApiToken.loadOrCreate(dataDir).text()).isEqualTo(made.text());
    assertThat(ApiToken.load(dataDir).text()).isEqualTo(made.text());
  }

  /** Clients keep the token, so it must survive a power cut. */
  @Test
  void isFlushedWithItsNameBeforeItsUse() throws Exception {
    assertThat(ForcedFiles.during(() -> ApiToken.loadOrCreate(dataDir)))
        .containsExactly(dataDir.resolve("api.token.new"), dataDir);
  }

  @Test
  void isReadableByItsOwnerOnly() throws IOException {
    ApiToken.loadOrCreate(dataDir);

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
  }

  @Test
  void isRefusedWhenOthersMayReadIt() throws IOException {
    ApiToken.loadOrCreate(dataDir);
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));

    assertThatIOException()
        .isThrownBy(() -> ApiToken.loadOrCreate(dataDir))
        .withMessageContaining(file().toString())
        .withMessageContaining("chmod 600");
  }

  @Test
  void isRefusedWhenInvalid() throws IOException {
    ApiToken.loadOrCreate(dataDir);
    Files.writeString(file(), "short\n");

    assertThatIOException()
        .isThrownBy(() -> ApiToken.loadOrCreate(dataDir))
        .withMessageContaining("holds no token");
  }

  @Test
  void differsFromNodeToNode(@TempDir Path other) throws IOException {
    assertThat(ApiToken.loadOrCreate(dataDir).text())
        .isNotEqualTo(ApiToken.loadOrCreate(other).text());
  }

  @Test
  void isNotPrinted() throws IOException {
    ApiToken token = ApiToken.loadOrCreate(dataDir);

    assertThat(token.toString()).doesNotContain(token.text());
  }

  /** Editors on Windows add a byte order mark. */
  @Test
  void readsATokenWithAByteOrderMark() throws IOException {
    ApiToken token = ApiToken.loadOrCreate(dataDir);
    Files.writeString(file(), "\uFEFF" + token.text() + "\r\n");

    assertThat(ApiToken.load(dataDir).text()).isEqualTo(token.text());
  }

  private Path file() {
    return dataDir.resolve("api.token");
  }
}
