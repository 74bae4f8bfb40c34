package dev.sorcha.peer.app.demo;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The keys of a demo and their commands. */
enum DemoKey {
  KILL('k', "kill"),
  PARTITION('p', "cut"),
  HEAL('h', "heal"),
  BLOCK('f', "block"),
  OFFLINE('o', "offline"),
  ADD('+', "add"),
  TRACE('t', "trace"),
  QUIT('q', "quit");

  private final char key;
  private final String does;

  DemoKey(char key, String does) {
    this.key = key;
    this.does = does;
  }

  char key() {
    return key;
  }

  /** The command of a typed character, if it has one. */
  static Optional<DemoKey> of(int typed) {
    return Arrays.stream(values()).filter(each -> each.key == typed).findFirst();
  }

  /** All keys, for the bottom of the screen. */
  static String help() {
    return help(_ -> "");
  }

  /**
   * All keys with the nodes that they would affect.
   *
   * @param target name of a node, or empty
   */
  static String help(Function<DemoKey, String> target) {
    return Arrays.stream(values())
        .map(each -> (each.key + " " + each.does + " " + target.apply(each)).strip())
        .collect(Collectors.joining("  "));
  }
}
