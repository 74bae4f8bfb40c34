package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ManualPageTest {

  private final CommandRun page = CommandRun.of("manual");

  @Test
  void describesEveryCommandWithItsOptions() {
    String text = page.out().replace("\\-", "-");

    CliNames.commands()
        .forEach((name, command) -> {
          assertThat(text).contains(".SS sorcha-peer " + name + "\n");
          command.options().stream()
              .filter(option -> !option.hidden())
              .forEach(option -> assertThat(text).contains(option.longestName()));
        });
  }

  @Test
  void hasTheConventionalSectionsInTheirOrder() {
    assertThat(page.lines())
        .filteredOn(line -> line.startsWith(".SH "))
        .map(line -> line.substring(".SH ".length()))
        .containsExactly(
            "NAME",
            "SYNOPSIS",
            "DESCRIPTION",
            "OPTIONS",
            "COMMANDS",
            "EXIT STATUS",
            "ENVIRONMENT",
            "FILES",
            "EXAMPLES");
  }

  @Test
  void containsOnlyAsciiKnownRequestsAndNoPlaceholders() {
    assertThat(page.out()).isASCII().doesNotContain("${", "%n");
    assertThat(page.lines())
        .filteredOn(line -> line.startsWith(".") || line.startsWith("'"))
        .allMatch(line -> line.matches("\\.(TH|SH|SS|TP|PP|nf|fi|nh|ad)( .*)?"));
  }

  @Test
  void markdownHasASectionForEveryCommand() {
    String markdown = CommandRun.of("manual", "--markdown").out();

    assertThat(markdown).startsWith("# Commands\n").isEqualTo(CliNames.referencePage());
    assertThat(markdown)
        .contains(CliNames.commands().keySet().stream().map(it -> "## " + it + "\n").toList());
  }
}
