package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.support.Checkout;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;

/**
 * Expects the tests in {@value #FILE} to fail. They show known faults of the product, and wait for
 * a fix. A listed test that passes is a failure, so the list cannot outlive a fault.
 */
final class WaitingTests implements InvocationInterceptor {
  private static final String FILE = "tests/data/waiting-tests.txt";

  /** The listed tests, as {@code Class#method}. */
  static final List<String> NAMES =
      Folders.read(Checkout.file(FILE))
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(":", 2)[0])
          .toList();

  private static final ScopedValue<String> RUNNING = ScopedValue.newInstance();

  /** Whether a check may excuse the fault that a test shows. It never may in that test itself. */
  static boolean tolerates(String test) {
    return NAMES.contains(test) && !RUNNING.orElse("").equals(test);
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    String test = call.getTargetClass().getSimpleName() + "#" + call.getExecutable().getName();
    if (NAMES.contains(test)) {
      requireFailure(test, invocation::proceed);
    } else {
      invocation.proceed();
    }
  }

  static void requireFailure(String test, Executable body) throws Throwable {
    try {
      var _ =
          ScopedValue.where(RUNNING, test)
              .call(() -> {
                body.execute();
                return test;
              });
    } catch (AssertionError expected) {
      System.out.println(test + " still fails, as " + FILE + " expects: " + expected.getMessage());
      return;
    }
    throw new AssertionError(test + " passes now; remove it from " + FILE);
  }
}
