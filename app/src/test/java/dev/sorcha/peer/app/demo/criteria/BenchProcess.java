package dev.sorcha.peer.app.demo.criteria;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a bench in a new process, as the command does. A bench reports the memory of its process,
 * which in the tests' own process would include what earlier tests have left.
 */
final class BenchProcess {

  private BenchProcess() {}

  static List<Criterion> run(BenchSettings settings) throws Exception {
    String output =
        Command.of(Command.JAVA, "@" + Checkout.file("package/jvm/common"))
            .arguments("@" + Checkout.file("package/jvm/demo"), "-cp", Command.CLASS_PATH)
            .arguments(
                BenchProcess.class.getName(), JsonMapper.shared().writeValueAsString(settings))
            .timeout(Duration.ofMinutes(10))
            .output();
    System.out.print(output);
    String json = output.lines().filter(line -> line.startsWith("[{")).findFirst().orElseThrow();
    return List.of(JsonMapper.shared().readValue(json, Criterion[].class));
  }

  public static void main(String[] arguments) throws Exception {
    BenchSettings settings = JsonMapper.shared().readValue(arguments[0], BenchSettings.class);
    BenchReport report = new Bench(settings, line -> {}).run();
    report.lines().forEach(System.out::println);
    System.out.println(JsonMapper.shared().writeValueAsString(report.criteria()));
    System.exit(0);
  }
}
