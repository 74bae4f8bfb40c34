// Runs `sorcha-peer demo` and gossipsub.mjs in turn with the same loads, and prints their results as a table.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const NODES = 20;
const SIZE = 1024;
const TIMEOUT_MILLIS = 120_000;

const [seconds = 15, ...chosen] = process.argv.slice(2).map(Number);
const rates = chosen.length > 0 ? chosen : [25, 100];
if (![seconds, ...rates].every((number) => Number.isInteger(number) && number > 0)) {
  console.error(`gossip: ${process.argv.slice(2).join(" ")} (expected: seconds and rates, as whole numbers from 1)`);
  process.exit(64);
}

/** Runs a program, and returns its last line of JSON. The demo also has one if it exits with 1 after a loss. */
function verdictOf(program, ...words) {
  const { stdout, stderr, error } = spawnSync(program, words.map(String), {
    encoding: "utf8",
    maxBuffer: 64 << 20,
    timeout: TIMEOUT_MILLIS + 2000 * seconds,
  });
  const last = error ? "" : stdout.trim().split("\n").at(-1);
  const verdict = last.startsWith("{") ? JSON.parse(last) : {};
  if (!(verdict.submitted > 0)) {
    throw new Error(`${program} has no result: ${error ?? stderr}`);
  }
  return verdict;
}

const format = (number, digits = 0) => number.toLocaleString("en", { maximumFractionDigits: digits });
const millis = (number) => (number === undefined ? "never" : `${format(number, number < 100 ? 1 : 0)} ms`);

function printRow(rate, system, { latencyMs, submitted, deliveredEverywhere, wireBytesPerDelivery }) {
  const share = `${format(Math.floor((1000 * deliveredEverywhere) / submitted) / 10, 1)}%`;
  const cells = [rate, system, millis(latencyMs.p50), millis(latencyMs.p95), share, format(wireBytesPerDelivery)];
  console.log(`| ${cells.join(" | ")} |`);
}

console.log("| a second | system | to 90% of the nodes, median | p95 | reached every node | bytes per delivery |");
console.log("|--:|---|--:|--:|--:|--:|");
for (const rate of rates) {
  const total = rate * seconds;
  const load = ["--nodes", NODES, "--rate", rate, "--transactions", total, "--size", SIZE];
  printRow(rate, "Sorcha Peer", verdictOf(process.env.SORCHA_PEER, "demo", ...load, "--output", "json"));
  const script = join(import.meta.dirname, "gossipsub.mjs");
  printRow(rate, "gossipsub", verdictOf(process.execPath, script, NODES, rate, total, SIZE));
}
