package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

final class WaitingTestsTest {
  @Test
  void everyListedTestRunsInCiAndIsExpectedToFail() throws ReflectiveOperationException {
    for (String name : WaitingTests.NAMES) {
      String[] parts = name.split("#", 2);
      Class<?> type = Class.forName(getClass().getPackageName() + "." + parts[0]);
      Method method = type.getDeclaredMethod(parts[1]);

      assertThat(method.isAnnotationPresent(Test.class)).as(name).isTrue();
      assertThat(method.getAnnotationsByType(Tag.class))
          .as(name)
          .noneMatch(it -> it.value().equals("long"));
      assertThat(type.getAnnotationsByType(ExtendWith.class))
          .as(name)
          .anyMatch(it -> List.of(it.value()).contains(WaitingTests.class));
    }
  }

  @Test
  void listedTestThatPassesIsAFailure() {
    assertThatThrownBy(() -> WaitingTests.requireFailure("SomeTest#fixed", () -> {}))
        .hasMessageContaining("SomeTest#fixed passes now");
  }

  @Test
  void exceptionDoesNotCountAsTheExpectedFailure() {
    var defect = new IllegalStateException();

    assertThatThrownBy(() ->
            WaitingTests.requireFailure(
                "SomeTest#broken",
                () -> {
                  throw defect;
                }))
        .isSameAs(defect);
  }
}
