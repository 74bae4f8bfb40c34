package dev.sorcha.peer.node.compatibility;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the names in the reference pages. It recognises a table by its head, and a command by its
 * synopsis, on any page. The tests of those pages show that the program has what they list.
 */
record PageNames(Surface surface) {

  private static final String CODE = "`([^`]+)`";

  void read(Sources sources) {
    String pages = sources.text(Sources.PAGES);
    for (String section : pages.split("\n#+ ", -1)) {
      matches("\\A(.+)\n\n`\\1( .*)?`\n", section).forEach(head -> command(head, section));
    }
    rows(pages, "code | from | meaning").forEach(row -> offer("exit code", row[0]));
    rows(pages, "exit code | reason").forEach(row -> offer("exit code of a sink", row[0]));
    rows(pages, "method | path").forEach(this::routes);
    rows(pages, "code | HTTP | gRPC").forEach(this::error);
    rows(pages, "name | type | labels").forEach(this::metric);
    rows(pages, "key | value | default").forEach(row -> offerAll("configuration key", row[0]));
    rows(pages, "event | level").forEach(row -> offerAll("event", row[0]));
    rows(pages, "severity | codes").forEach(row -> offerAll("finding", row[1]));
    rows(pages, "finding | severity").forEach(row -> offerAll("finding", row[0]));
  }

  private void command(MatchResult head, String section) {
    Name command = offer("command", head.group(1));
    String arguments =
        String.join("\n", groups("(?m)^(\\| `[^`]+`|\\[Common options].*)", section));
    for (String label : groups(CODE, arguments)) {
      for (String flag : groups("(?:^|, )(--?\\w[\\w-]*)", label)) {
        Name option = surface.offer(command.member("option", flag));
        // Choices are in lower case, and placeholders in upper case.
        groups("[ |]([a-z]+)\\b", label).forEach(it -> surface.offer(option.member("value", it)));
      }
    }
    String required = head.group().replaceFirst("\\A.+\n\n`" + head.group(1), "");
    while (required.contains("]")) {
      required = required.replaceAll("\\[[^\\[]*?]|^[^\\[]*]", "");
    }
    groups("(--[\\w-]+)", required)
        .forEach(flag -> surface.demand(command.member("option", flag).trait(Surface.REQUIRED)));
    surface.demand(command.trait("required arguments"), groups(" ([A-Z]\\S*)", required).size());
  }

  private void routes(String[] row) {
    for (String method : groups(CODE, row[0])) {
      groups(CODE, row[1]).forEach(path -> offer("route", method + " " + path));
    }
  }

  private void error(String[] row) {
    Name error = offer("error", row[0].replace("`", ""));
    groups("(\\w+)", row[1] + " " + row[2])
        .forEach(status -> surface.offer(error.trait("status " + status)));
  }

  private void metric(String[] row) {
    Name metric = offer("metric", row[0].replace("`", ""));
    surface.offer(metric.trait("type " + row[1]));
    for (String label : row[2].split(";", -1)) {
      List<String> words = groups("([^\\s:,]+)", label);
      if (!words.isEmpty()) {
        Name name = surface.offer(metric.member("label", words.getFirst()));
        words.stream().skip(1).forEach(value -> surface.offer(name.member("value", value)));
      }
    }
  }

  private Name offer(String kind, String word) {
    return surface.offer(Name.of(kind, word));
  }

  private void offerAll(String kind, String cell) {
    groups(CODE, cell).forEach(word -> offer(kind, word));
  }

  /** Returns the cells of each row in the tables whose heads begin with these columns. */
  private static Stream<String[]> rows(String pages, String columns) {
    return Stream.of(pages.split("\n\n"))
        .filter(block -> block.startsWith("| " + columns + " |"))
        .flatMap(table -> table.lines().skip(2))
        .filter(line -> line.startsWith("|"))
        .map(line -> line.substring(1).strip().split(" *(?<!\\\\)\\| *", -1));
  }

  static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  /** Returns the first group of each match. */
  static List<String> groups(String pattern, String text) {
    return matches(pattern, text).stream().map(match -> match.group(1)).toList();
  }
}
