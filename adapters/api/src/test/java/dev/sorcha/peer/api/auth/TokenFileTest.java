package dev.sorcha.peer.api.auth;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenFileTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void lineThatWasAppendedWithItsOwnMarkIsReadAndCanBeRemoved(Charset charset) throws IOException {
    Path file = folder.resolve("tokens");
    Files.writeString(file, "\uFEFFshop read " + "a".repeat(32) + " # Köln\r\n", charset);
    Files.writeString(
        file, "\uFEFFtill read " + "b".repeat(32) + "\r\n", charset, StandardOpenOption.APPEND);
    assertThat(TokenFile.read(file)).extracting(Grant::name).containsExactly("shop", "till");

    TokenFile.remove(file, "till");

    assertThat(Files.readString(file)).isEqualTo("shop read " + "a".repeat(32) + " # Köln\n");
  }

  @Test
  void lineInAnotherEncodingIsNamed() throws IOException {
    Path file = Files.writeString(folder.resolve("tokens"), "shop read " + "a".repeat(32) + "\n");
    Files.writeString(file, "till read " + "b".repeat(32), UTF_16LE, StandardOpenOption.APPEND);

    assertThatIOException().isThrownBy(() -> TokenFile.read(file)).withMessageContaining("line 2");
  }

  @Test
  void fileOfZerosIsNotTakenForAnEmptyOne() throws IOException {
    Path file = Files.write(folder.resolve("tokens"), new byte[64]);
    assertThatIOException().isThrownBy(() -> TokenFile.read(file)).withMessageContaining("line 1");
  }
}
