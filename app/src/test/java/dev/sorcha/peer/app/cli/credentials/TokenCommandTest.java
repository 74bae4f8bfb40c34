package dev.sorcha.peer.app.cli.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenCommandTest {

  @TempDir private Path folder = Path.of("");

  private CommandRun run(String... arguments) {
    String[] all = new String[arguments.length + 3];
    all[0] = "token";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    all[all.length - 2] = "--data-dir";
    all[all.length - 1] = folder.toString();
    return CommandRun.of(all);
  }

  @Test
  void tokenIsPrintedOnceAndListedWithoutIt() throws Exception {
    CommandRun added = run("add", "billing", "--rights", "submit,read");

    assertThat(added.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(added.out()).matches("[A-Za-z0-9_-]{43}\n");
    assertThat(Files.readString(folder.resolve("api.tokens")))
        .isEqualTo("billing read,submit " + added.out());
    assertThat(run("list").lines()).containsExactly("NAME     RIGHTS", "billing  read,submit");
    assertThat(run("list", "--output", "json").out())
        .isEqualTo(
            "{\"schema\":\"tokens/v1\",\"tokens\":[{\"name\":\"billing\",\"rights\":[\"read\",\"submit\"]}]}\n");
  }

  @Test
  void tokenCanBeLimitedToTopics() {
    assertThat(run("add", "shop", "--rights", "publish:orders,read:stock.*").exitCode()).isZero();

    assertThat(run("list").lines())
        .containsExactly("NAME  RIGHTS", "shop  publish:orders,read:stock.*");
    assertThat(run("list", "--output", "json").out())
        .contains("[\"publish:orders\",\"read:stock.*\"]");
    for (String rights :
        List.of(
            "subscriber:a", "operate,subscriber:a", "read,subscriber:", "read,subscriber:a*b")) {
      assertThat(run("add", "till", "--rights", rights).exitCode())
          .as(rights)
          .isEqualTo(ExitCode.USAGE);
    }
    assertThat(run("add", "till", "--rights", "read:st*ck").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void tokenGetsNoRightsByDefault() {
    CommandRun refused = run("add", "website");

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("--rights");
    assertThat(folder.resolve("api.tokens")).doesNotExist();
  }

  @Test
  void removedTokenIsGone() {
    run("add", "billing", "--rights", "read");

    assertThat(run("rm", "billing").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run("rm", "billing").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run("list").err()).contains("no application has a token");
  }

  @Test
  void commandsAtTheSameTimeKeepEachOthersChanges() throws Exception {
    run("add", "former", "--rights", "read");
    List<Callable<CommandRun>> commands = new ArrayList<>();
    commands.add(() -> run("rm", "former"));
    for (String name : List.of("a", "a", "b", "c", "d", "e")) {
      commands.add(() -> run("add", name, "--rights", "read"));
    }

    try (var threads = Executors.newCachedThreadPool()) {
      var _ = threads.invokeAll(commands);
    }

    assertThat(TokenFile.read(folder.resolve("api.tokens")))
        .map(Grant::name)
        .containsExactlyInAnyOrder("a", "b", "c", "d", "e");
  }

  @Test
  void mistakesChangeNothing() {
    run("add", "billing", "--rights", "read");
    String before = run("list").out();

    assertThat(run("add", "billing", "--rights", "read").err())
        .contains("billing has a token", "'sorcha-peer token rm billing --data-dir " + folder);
    assertThat(run("add", "Billing", "--rights", "read").err()).contains("expected: 1 to 64");
    assertThat(run("add", "grafana", "--rights", "write").err())
        .contains(
            "--rights (expected: one or more of"
                + " read,submit,validate,operate,publish:TOPIC,read:TOPIC,subscriber:NAME)");
    assertThat(run("list").out()).isEqualTo(before);
    assertThat(CommandRun.of("token", "list", "--data-dir", folder + "/none").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
  }
}
