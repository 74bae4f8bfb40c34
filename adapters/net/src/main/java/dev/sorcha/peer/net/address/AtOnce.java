package dev.sorcha.peer.net.address;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Asks several servers at the same time, on virtual threads. */
final class AtOnce {

  private AtOnce() {}

  /** Gives the compiler the type of an answer. */
  static <T> Callable<T> task(Callable<T> task) {
    return task;
  }

  /** Returns all answers, in the order of the questions. Each question bounds its own time. */
  static <T> List<T> all(List<Callable<T>> questions) throws InterruptedException {
    List<T> answers = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<T> answer : threads.invokeAll(questions)) {
        answers.add(answer.get());
      }
    } catch (ExecutionException bug) {
      throw new IllegalStateException(bug.getCause());
    }
    return answers;
  }
}
