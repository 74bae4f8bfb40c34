package dev.sorcha.peer.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuiteTest {

  @ParameterizedTest
  @CsvSource({
    "!other & !slow, MixedTest",
    "slow & !other, MixedTest SlowTest",
    "other | another & !slow, MixedTest SlowTest",
    "!(other & !slow & another), MixedTest SlowTest"
  })
  void classIsLeftOutOnlyIfNoneOfItsTestsCanMatch(String tags, String names, @TempDir Path module)
      throws IOException {
    Path sources = Files.createDirectories(module.resolve("src/test/java"));
    Files.writeString(sources.resolve("SlowTest.java"), "@Tag(\"slow\")\nclass SlowTest {\n}");
    Files.writeString(
        sources.resolve("MixedTest.java"), "class MixedTest {\n@Tag(\"slow\")\nvoid slow() {}\n}");

    assertThat(Suite.of(module, tags, _ -> true).getFirst().waiting())
        .containsExactly(names.split(" "));
  }

  @Test
  void livesRunAsSimulationsAndOtherUnitTestsDoNot(@TempDir Path module) throws IOException {
    Path lives = Files.createDirectories(module.resolve("src/test/java/node/lifetime"));
    Files.createFile(lives.resolve("LifeTest.java"));
    Files.createFile(lives.resolveSibling("PageTest.java"));

    assertThat(Suite.of(module, "!long", _ -> true))
        .map(suite -> suite.kind() + " " + suite.waiting())
        .containsExactly("UNIT [node.PageTest]", "SIMULATION [node.lifetime.LifeTest]");
  }
}
