package dev.sorcha.peer.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs a program in a process of its own. Standard error is part of the output, unless {@link
 * #errorsTo} or {@link #separateErrors} says otherwise.
 */
public final class Command {

  public static final String JAVA = jdkProgram("java");
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The variables with which a node contacts neither public servers nor the router. */
  public static final Map<String, String> NO_ADDRESS_LOOKUP =
      Map.of(
          "PeerService__NetworkAddress__StunServers", "[]",
          "PeerService__NetworkAddress__HttpLookupServices", "[]",
          "PeerService__NetworkAddress__PortMapping", "false");

  private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
  private Duration timeout = Duration.ofMinutes(30);
  private String input = "";

  private Command() {}

  /**
   * The result of a program that has ended.
   *
   * @param errors standard error, if it was kept separate from the output
   */
  public record Ended(int exitCode, String output, String errors) {}

  /** Takes the program and its arguments as {@link #arguments} does. */
  public static Command of(Object... words) {
    return new Command().arguments(words);
  }

  /** Returns a JVM that starts quickly and takes little from the tests that run beside it. */
  public static Command smallJvm(Object... arguments) {
    return of(JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
        .arguments("--enable-native-access=ALL-UNNAMED")
        .arguments(arguments);
  }

  public static String jdkProgram(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Whether all these programs are on the search path. */
  public static boolean isInstalled(String... programs) {
    List<String> folders = List.of(System.getenv("PATH").split(File.pathSeparator));
    return Stream.of(programs)
        .allMatch(name -> folders.stream().anyMatch(it -> Files.isExecutable(Path.of(it, name))));
  }

  /** Sends a signal, such as {@code STOP}, to a process. */
  public static void signal(String name, long pid) {
    of("sh", "-c", "kill -" + name + " " + pid).succeed();
  }

  /** Appends the text of each word, or of each element if the word is a list. */
  public Command arguments(Object... words) {
    for (Object word : words) {
      if (word instanceof List<?> list) {
        arguments(list.toArray());
      } else {
        builder.command().add(word.toString());
      }
    }
    return this;
  }

  /** Sets the working directory. */
  public Command in(Path folder) {
    builder.directory(folder.toFile());
    return this;
  }

  /** Sets an environment variable. */
  public Command with(String name, Object value) {
    return with(Map.of(name, value.toString()));
  }

  public Command with(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  /** Sets an environment variable unless the program inherits it. */
  public Command withDefault(String name, String value) {
    builder.environment().putIfAbsent(name, value);
    return this;
  }

  /** Removes the environment variables whose names match this regular expression. */
  public Command without(String names) {
    builder.environment().keySet().removeIf(name -> name.matches(names));
    return this;
  }

  public Command errorsTo(Redirect target) {
    builder.redirectErrorStream(false).redirectError(target);
    return this;
  }

  /** Keeps standard error for {@link Ended#errors}, or for the process's own pipe. */
  public Command separateErrors() {
    return errorsTo(Redirect.PIPE);
  }

  /** Sets the standard input for {@link #run}, which is otherwise empty. */
  public Command input(String text) {
    input = text;
    return this;
  }

  /** Sets the time after which {@link #run} kills the program with its children, and fails. */
  public Command timeout(Duration limit) {
    timeout = limit;
    return this;
  }

  /** Starts the program with pipes. The caller must end it. */
  public Process start() throws IOException {
    return start(Redirect.PIPE);
  }

  /** Starts the program, whose output replaces this file. The caller must end it. */
  public Process start(Path log) throws IOException {
    return start(Redirect.to(log.toFile()));
  }

  public Process start(Redirect output) throws IOException {
    return builder.redirectInput(Redirect.PIPE).redirectOutput(output).start();
  }

  /** Runs the program, which must succeed, and returns its output. */
  public String output() {
    return succeed().output();
  }

  /** Runs the program, which must exit with 0. */
  public Ended succeed() {
    Ended ended = run();
    assertThat(ended.exitCode())
        .as("%s printed:%n%s%s", builder.command(), ended.output(), ended.errors())
        .isZero();
    return ended;
  }

  /** Runs the program to its end. It gets files, because its children could keep a pipe open. */
  public Ended run() {
    try (Buffer in = new Buffer();
        Buffer out = new Buffer();
        Buffer err = new Buffer()) {
      Process process =
          builder
              .redirectInput(Files.writeString(in.file, input).toFile())
              .redirectOutput(out.file.toFile())
              .redirectError(err.file.toFile())
              .start();
      try {
        assertThat(process.waitFor(timeout))
            .as("%s ends within %s:%n%s%s", builder.command(), timeout, out.text(), err.text())
            .isTrue();
        return new Ended(process.exitValue(), out.text(), err.text());
      } finally {
        killWithChildren(process);
      }
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    } catch (InterruptedException stopping) {
      throw new AssertionError(stopping);
    }
  }

  private static void killWithChildren(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** A temporary file for one of the standard streams. */
  private record Buffer(Path file) implements AutoCloseable {

    Buffer() throws IOException {
      this(Files.createTempFile("command", ".txt"));
    }

    String text() throws IOException {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
      Files.delete(file);
    }
  }
}
