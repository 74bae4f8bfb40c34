package dev.sorcha.peer.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.sorcha.peer.runner.ClassResult.Problem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.ObjectOutputStream;
import java.io.PrintWriter;
import java.io.Serializable;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The main class of a {@link TestJvm}. It reads class names from a socket, and responds to each
 * with a {@link ClassResult}. Each failure also goes ahead of that at once, because the class may
 * never end. The standard streams are left to the tests.
 */
final class Worker implements TestExecutionListener {

  private final String className;
  private final SocketChannel socket;
  private final List<Problem> failed = new ArrayList<>();
  private final List<Problem> skipped = new ArrayList<>();
  private int passed;

  private Worker(String className, SocketChannel socket) {
    this.className = className;
    this.socket = socket;
  }

  /** Takes the path of the socket and a JUnit tag expression. */
  public static void main(String[] args) throws IOException {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(args[0]));
        LauncherSession session = LauncherFactory.openSession()) {
      BufferedReader names =
          new BufferedReader(new InputStreamReader(Channels.newInputStream(socket), UTF_8));
      for (String name = names.readLine(); name != null; name = names.readLine()) {
        Worker worker = new Worker(name, socket);
        worker.send(worker.run(session.getLauncher(), args[1]));
      }
    }
    // Tests may have left threads that would keep the JVM alive.
    System.exit(0);
  }

  private ClassResult run(Launcher launcher, String tags) {
    launcher.execute(
        request().selectors(selectClass(className)).filters(TagFilter.includeTags(tags)).build(),
        this);
    return new ClassResult(passed, failed, skipped);
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    skipped.add(new Problem(name(test), reason));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    switch (result.getStatus()) {
      case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
      case ABORTED ->
          executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
      case FAILED -> {
        StringWriter trace = new StringWriter();
        result.getThrowable().ifPresent(error -> error.printStackTrace(new PrintWriter(trace)));
        failed.add(new Problem(name(test), trace.toString()));
        send(failed.getLast());
      }
    }
  }

  private void send(Serializable message) {
    // An interrupt that a test has left behind would close the socket.
    Thread.interrupted();
    try {
      ObjectOutputStream out = new ObjectOutputStream(Channels.newOutputStream(socket));
      out.writeObject(message);
      out.flush();
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
  }

  private String name(TestIdentifier test) {
    String name = test.getLegacyReportingName();
    return ClassResult.simpleName(className)
        + (name.equals(className) ? "" : "." + name.replaceFirst("\\(.*\\)", ""));
  }
}
