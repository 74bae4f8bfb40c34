package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.backup.BackupCommand;
import dev.sorcha.peer.app.cli.backup.CheckCommand;
import dev.sorcha.peer.app.cli.backup.RestoreCommand;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.config.ConfigCommand;
import dev.sorcha.peer.app.cli.credentials.CertCommand;
import dev.sorcha.peer.app.cli.credentials.TokenCommand;
import dev.sorcha.peer.app.cli.exchange.BundleCommand;
import dev.sorcha.peer.app.cli.exchange.ExportCommand;
import dev.sorcha.peer.app.cli.exchange.ImportCommand;
import dev.sorcha.peer.app.cli.exchange.RescueCommand;
import dev.sorcha.peer.app.cli.exchange.SketchCommand;
import dev.sorcha.peer.app.cli.monitor.DashboardCommand;
import dev.sorcha.peer.app.cli.monitor.DismissCommand;
import dev.sorcha.peer.app.cli.monitor.EventsCommand;
import dev.sorcha.peer.app.cli.monitor.ExplainCommand;
import dev.sorcha.peer.app.cli.monitor.HealthCommand;
import dev.sorcha.peer.app.cli.monitor.LogLevelCommand;
import dev.sorcha.peer.app.cli.monitor.NetcheckCommand;
import dev.sorcha.peer.app.cli.monitor.StatusCommand;
import dev.sorcha.peer.app.cli.monitor.TopCommand;
import dev.sorcha.peer.app.cli.network.NetworkCommand;
import dev.sorcha.peer.app.cli.network.NetworkStatusCommand;
import dev.sorcha.peer.app.cli.outbox.DeadCommand;
import dev.sorcha.peer.app.cli.outbox.DrainCommand;
import dev.sorcha.peer.app.cli.outbox.OutboxCommand;
import dev.sorcha.peer.app.cli.peers.PeersCommand;
import dev.sorcha.peer.app.cli.peers.PingCommand;
import dev.sorcha.peer.app.cli.run.RunCommand;
import dev.sorcha.peer.app.cli.stored.GetCommand;
import dev.sorcha.peer.app.cli.stored.ListCommand;
import dev.sorcha.peer.app.cli.subscribers.SubscribersCommand;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.app.cli.topics.PublishCommand;
import dev.sorcha.peer.app.cli.topics.SubscribeCommand;
import dev.sorcha.peer.app.cli.topics.TopicsCommand;
import dev.sorcha.peer.app.cli.transactions.HashCommand;
import dev.sorcha.peer.app.cli.transactions.InvalidCommand;
import dev.sorcha.peer.app.cli.transactions.SubmitCommand;
import dev.sorcha.peer.app.cli.transactions.TraceCommand;
import dev.sorcha.peer.app.cli.transactions.TxCommand;
import dev.sorcha.peer.app.cli.transactions.WatchCommand;
import dev.sorcha.peer.app.cli.values.ValuesCommand;
import dev.sorcha.peer.app.demo.DemoCommand;
import dev.sorcha.peer.app.demo.criteria.BenchCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** Lists every command, in the order and the groups of the help. */
final class CommandCatalog {

  private record Group(String title, List<Entry> commands) {}

  /** The name is repeated here, because reading the annotations of all commands is slow. */
  private record Entry(String name, Class<?> type) {}

  /** The first page of the help has only these. */
  private static final List<Group> EVERYDAY =
      List.of(
          new Group(
              "Run a node",
              List.of(
                  new Entry("demo", DemoCommand.class),
                  new Entry("run", RunCommand.class),
                  new Entry("status", StatusCommand.class),
                  new Entry("health", HealthCommand.class),
                  new Entry("peers", PeersCommand.class),
                  new Entry("dashboard", DashboardCommand.class))),
          new Group(
              "Submit and read transactions",
              List.of(
                  new Entry("submit", SubmitCommand.class),
                  new Entry("outbox", OutboxCommand.class),
                  new Entry("list", ListCommand.class),
                  new Entry("get", GetCommand.class))),
          new Group(
              "Use topics and private networks",
              List.of(
                  new Entry("publish", PublishCommand.class),
                  new Entry("subscribe", SubscribeCommand.class),
                  new Entry("network", NetworkCommand.class))));

  private static final List<Group> FURTHER =
      List.of(
          new Group(
              "Follow transactions and messages",
              List.of(
                  new Entry("watch", WatchCommand.class),
                  new Entry("dead", DeadCommand.class),
                  new Entry("invalid", InvalidCommand.class),
                  new Entry("tx", TxCommand.class),
                  new Entry("trace", TraceCommand.class),
                  new Entry("hash", HashCommand.class))),
          new Group("Use tables of values", List.of(new Entry("values", ValuesCommand.class))),
          new Group(
              "Inspect topics, subscribers and members",
              List.of(
                  new Entry("topics", TopicsCommand.class),
                  new Entry("subscribers", SubscribersCommand.class),
                  new Entry("members", NetworkStatusCommand.class))),
          new Group(
              "Diagnose a node",
              List.of(
                  new Entry("ping", PingCommand.class),
                  new Entry("netcheck", NetcheckCommand.class),
                  new Entry("events", EventsCommand.class),
                  new Entry("top", TopCommand.class),
                  new Entry("log-level", LogLevelCommand.class),
                  new Entry("dismiss", DismissCommand.class),
                  new Entry("explain", ExplainCommand.class))),
          new Group(
              "Maintain a node",
              List.of(
                  new Entry("config", ConfigCommand.class),
                  new Entry("token", TokenCommand.class),
                  new Entry("cert", CertCommand.class),
                  new Entry("drain", DrainCommand.class),
                  new Entry("backup", BackupCommand.class),
                  new Entry("restore", RestoreCommand.class),
                  new Entry("check", CheckCommand.class),
                  new Entry("rescue", RescueCommand.class))),
          new Group(
              "Exchange transactions by files",
              List.of(
                  new Entry("export", ExportCommand.class),
                  new Entry("import", ImportCommand.class),
                  new Entry("sketch", SketchCommand.class),
                  new Entry("bundle", BundleCommand.class))),
          new Group(
              "Other commands",
              List.of(
                  new Entry("bench", BenchCommand.class),
                  new Entry("simulate", SimulatorLauncher.class),
                  new Entry("help", HelpCommand.class),
                  new Entry("manual", ManualCommand.class),
                  new Entry("completion", CompletionCommand.class),
                  new Entry("version", VersionCommand.class))));

  private static final List<Group> GROUPS =
      Stream.concat(EVERYDAY.stream(), FURTHER.stream()).toList();

  /** These commands describe the others. */
  private static final Set<String> ABOUT_ALL = Set.of("help", "manual", "completion");

  private static final List<Entry> COMMANDS =
      GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

  private CommandCatalog() {}

  /**
   * Adds the commands that are needed to parse these arguments. Reflection over all of them costs
   * 0.2 s of CPU time, so a command that is called is added alone. The help, the manual, completion
   * and suggestions for a mistyped name need all of them.
   */
  static void addTo(CommandLine root, Console console, String... arguments) {
    String first = arguments.length == 0 || ABOUT_ALL.contains(arguments[0]) ? "" : arguments[0];
    List<Entry> called = COMMANDS.stream().filter(entry -> entry.name().equals(first)).toList();
    for (Entry entry : called.isEmpty() ? COMMANDS : called) {
      root.addSubcommand(entry.name(), Subcommand.parser(entry.type(), console));
    }
  }

  /** Formats the commands of the help's first page. */
  static String everydayList(Help help) {
    return list(help, EVERYDAY)
        + "%nRun 'sorcha-peer help --all' to see all commands.%n".formatted();
  }

  static String completeList(Help help) {
    return list(help, GROUPS);
  }

  private static String list(Help help, List<Group> groups) {
    int width = COMMANDS.stream().mapToInt(entry -> entry.name().length()).max().orElse(0);
    List<String> blocks = new ArrayList<>();
    for (Group group : groups) {
      StringBuilder block = new StringBuilder(group.title()).append("%n".formatted());
      for (Entry command : group.commands()) {
        CommandSpec spec =
            Objects.requireNonNull(help.commandSpec().subcommands().get(command.name()))
                .getCommandSpec();
        // Padded before it is coloured: escape codes have no width on the screen.
        String name =
            help.colorScheme()
                .commandText(spec.name() + " ".repeat(width - spec.name().length()))
                .toString();
        for (String line :
            Layout.wrap(spec.usageMessage().description()[0], Layout.WIDTH - width - 3)) {
          block.append("  %s %s%n".formatted(name, line));
          name = " ".repeat(width);
        }
      }
      blocks.add(block.toString());
    }
    return String.join(System.lineSeparator(), blocks);
  }
}
