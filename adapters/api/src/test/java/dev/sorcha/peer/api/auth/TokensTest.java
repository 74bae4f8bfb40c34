package dev.sorcha.peer.api.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokensTest {

  private static final String SECRET = "s".repeat(43);

  @TempDir private Path dataDir = Path.of("");
  private ApiToken own;

  @BeforeEach
  void makeOwn() throws IOException {
    own = ApiToken.loadOrCreate(dataDir);
  }

  private Path file() {
    return dataDir.resolve(TokenFile.NAME);
  }

  private Tokens load() throws IOException {
    return Tokens.load(dataDir, own, Optional.empty());
  }

  private void write(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void apiTokenHasAllRights() throws IOException {
    Tokens tokens = load();

    Grant grant = tokens.authenticate("Bearer " + own.text()).orElseThrow();
    assertThat(Right.values()).allMatch(grant::has);
    assertThat(tokens.authenticate("bearer  " + own.text())).contains(grant);
    for (String other :
        new String[] {
          "Bearer " + own.text() + "x", "Bearer ", "Basic " + own.text(), own.text(), ""
        }) {
      assertThat(tokens.authenticate(other)).as(other).isEmpty();
    }
  }

  @Test
  void fileGivesRights() throws IOException {
    write(file(), "# applications\n\nbilling\tread,submit  " + SECRET + " # until May\n");

    Grant grant = load().authenticate("Bearer " + SECRET).orElseThrow();

    assertThat(grant.name()).isEqualTo("billing");
    assertThat(grant.has(Right.READ)).isTrue();
    assertThat(grant.has(Right.SUBMIT)).isTrue();
    assertThat(grant.has(Right.OPERATE)).isFalse();
    assertThat(grant.toString()).doesNotContain(SECRET);
  }

  @Test
  void newTokenWorksAtOnce() throws IOException {
    Tokens tokens = load();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isEmpty();

    TokenFile.add(file(), new Grant("billing", Set.of(Right.READ), SECRET));
    assertThat(tokens.authenticate("Bearer " + SECRET)).isPresent();

    TokenFile.remove(file(), "billing");
    TokenFile.add(file(), new Grant("billing", Set.of(Right.READ), "t".repeat(43)));
    assertThat(tokens.authenticate("Bearer " + "t".repeat(43))).isPresent();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isEmpty();
  }

  @Test
  void changedFileReplacesItsTokens() throws IOException {
    Tokens tokens = load();
    assertThat(tokens.refresh()).isFalse();

    TokenFile.add(file(), new Grant("billing", Set.of(Right.READ), SECRET));
    assertThat(tokens.refresh()).isTrue();
    Grant grant = tokens.authenticate("Bearer " + SECRET).orElseThrow();
    assertThat(tokens.isCurrent(grant)).isTrue();

    TokenFile.remove(file(), "billing");
    TokenFile.add(file(), new Grant("billing", Set.of(Right.OPERATE), SECRET));
    assertThat(tokens.refresh()).isTrue();
    assertThat(tokens.isCurrent(grant)).isFalse();

    Files.delete(file());
    assertThat(tokens.refresh()).isTrue();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isEmpty();
    assertThat(tokens.authenticate("Bearer " + own.text())).isPresent();
  }

  @Test
  void mistakeInAChangedFileKeepsTheOldTokens() throws IOException {
    write(file(), "billing read " + SECRET);
    Tokens tokens = load();

    write(file(), "billing read " + SECRET + "\nhalf a li");

    assertThat(tokens.refresh()).isFalse();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isPresent();
  }

  @Test
  void mistakeInAnotherLineKeepsNoDeletedToken() throws IOException {
    write(file(), "billing read " + SECRET);
    Tokens tokens = load();

    write(file(), "till raed " + "t".repeat(32) + "\nshop read " + "s".repeat(32));

    assertThat(tokens.refresh()).isTrue();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isEmpty();
    assertThat(tokens.authenticate("Bearer " + "t".repeat(32))).isEmpty();
    assertThat(tokens.authenticate("Bearer " + "s".repeat(32))).isPresent();
    assertThat(tokens.refresh()).isFalse();
    assertThat(tokens.problems()).singleElement().asString().contains("line 1");
  }

  @Test
  void fileThatOthersCanReadRevokesTokensButAddsNone() throws IOException {
    String kept = "shop read " + "s".repeat(32) + "\n";
    write(file(), kept + "billing read " + SECRET);
    Tokens tokens = load();

    write(file(), kept + "till read " + "t".repeat(32));
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));

    assertThat(tokens.refresh()).isTrue();
    assertThat(tokens.authenticate("Bearer " + SECRET)).isEmpty();
    assertThat(tokens.authenticate("Bearer " + "t".repeat(32))).isEmpty();
    assertThat(tokens.authenticate("Bearer " + "s".repeat(32))).isPresent();
  }

  @Test
  void configuredFileAddsToThatOfTheFolder(@TempDir Path secret) throws IOException {
    Path mounted = secret.resolve("tokens");
    write(file(), "billing read " + SECRET);
    write(mounted, "grafana read " + "g".repeat(32));

    Tokens tokens = Tokens.load(dataDir, own, Optional.of(mounted));

    assertThat(tokens.authenticate("Bearer " + SECRET)).isPresent();
    assertThat(tokens.authenticate("Bearer " + "g".repeat(32))).isPresent();
    Files.delete(mounted);
    assertThatIOException()
        .isThrownBy(() -> Tokens.load(dataDir, own, Optional.of(mounted)))
        .withMessageContaining("correct Api.Tokens");
  }

  @Test
  void ownFileMustBePrivate() throws IOException {
    write(file(), "");
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));

    assertThatIOException().isThrownBy(this::load).withMessageContaining("chmod 600");
  }

  @Test
  void commandsKeepCommentsAndThePrivateMode() throws IOException {
    write(file(), "# ours\nold read " + SECRET + "\n");

    TokenFile.add(file(), new Grant("new", Set.of(Right.SUBMIT, Right.READ), "n".repeat(43)));
    TokenFile.remove(file(), "old");

    assertThat(file()).hasContent("# ours\nnew read,submit " + "n".repeat(43));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          billing read                    | line 1: 2 words (expected: NAME RIGHTS TOKEN)
          Billing read TOKEN              | line 1: name (expected:
          api.token read TOKEN            | not api.token
          billing write TOKEN             | line 1: rights (expected: one or more of read,submit,validate,operate,publish:TOPIC,read:TOPIC,subscriber:NAME)
          billing read, TOKEN             | line 1: rights (expected:
          billing read secret             | line 1: token of billing (expected: 32 to 512
          a read TOKEN\\nb read TOKEN     | line 2: the name or token of a again
          """)
  void mistakesAreNamedWithoutTheToken(String text, String message) throws IOException {
    write(file(), text.replace("TOKEN", SECRET).replace("\\n", "\n"));

    assertThatIOException()
        .isThrownBy(this::load)
        .withMessageContaining(message)
        .satisfies(wrong ->
            assertThat(wrong.getMessage()).doesNotContain(SECRET).doesNotContain("secret"));
  }
}
