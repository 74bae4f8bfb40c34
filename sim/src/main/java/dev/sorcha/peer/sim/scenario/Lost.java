package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Announcements vanish on their way without a sign. Promise: every node receives every transaction.
 *
 * @param nodes 2 to 5,000
 * @param percent of the announcements that vanish, 0 to 100
 * @param transactions submitted, one each half second
 */
public record Lost(
    @ScriptOption(value = "100", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "50", says = "Announcements that vanish", unit = "PERCENT") int percent,
    @ScriptOption(value = "20", says = "Transactions to submit") int transactions)
    implements Script {

  public Lost {
    Ranges.within("nodes", nodes, 2, 5_000);
    Ranges.within("percent", percent, 0, 100);
    Ranges.within("transactions", transactions, 1, 10_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    RandomGenerator random = new SplittableRandom(Digest.mix(seed + 1));
    Stage stage = Stage.small("lost", Apart.cast(nodes, seed, command()), sabotage, progress);
    stage
        .network()
        .lose(frame ->
            (frame instanceof Frame.Announce || frame instanceof Frame.Push)
                && random.nextInt(100) < percent);
    return stage.spread(transactions);
  }
}
