import type { Hops, Trace } from '../api';

/** One node's place in the tree. Times are Unix milliseconds by this node's clock. */
export interface Hop {
  id: string;
  /** Name of the node; known only for this node itself. */
  name: string | undefined;
  at: number;
  /** Error bound of `at`; undefined if `at` is only the latest possible time. */
  withinMs: number | undefined;
  parent: Hop | undefined;
  children: Hop[];
}

export interface HopTree {
  roots: Hop[];
  /** All hops in the order of arrival. */
  all: Hop[];
  /** Time of the first arrival. */
  start: number;
  /** Time of the last arrival, at least a millisecond after the first. */
  end: number;
  /** Peers that have the transaction, but no known time. */
  unknown: string[];
}

/** The steps that show that a peer had the bytes. */
const PROOFS = new Set(['heard', 'arrived', 'again', 'served', 'custody']);

/** Returns the time at which a peer first showed this node that it had the bytes. */
export function proofOf(peer: string, trace: Trace): number | undefined {
  return trace.steps.find((step) => step.peer === peer && PROOFS.has(step.what))?.at;
}

/** Returns the peers that answer that they have the transaction. */
function holders(hops: Hops | undefined): string[] {
  return hops?.hops.filter(({ state }) => state === 'held' || state === 'forgotten').map(({ peer }) => peer) ?? [];
}

/** Steps that prove a transfer from this node, also to peers that do not share their data. */
const GIVEN = new Set(['served', 'pushed']);

type Found = Omit<Hop, 'parent' | 'children'> & { from: string | undefined };

/** Combines this node's own arrival, the answers of peers, and its record about the others. */
function found(trace: Trace, hops: Hops | undefined): Found[] {
  const all = new Map<string, Found>();
  if (trace.here) {
    all.set(trace.node, { id: trace.node, name: trace.name, at: trace.here.at, withinMs: 0, from: trace.here.from ?? undefined });
  }
  for (const hop of hops?.hops ?? []) {
    if (hop.state === 'held' && hop.at !== null) {
      all.set(hop.peer, { id: hop.peer, name: undefined, at: hop.at, withinMs: hop.withinMs, from: hop.from ?? undefined });
    }
  }
  for (const id of holders(hops)) {
    const at = proofOf(id, trace);
    if (at !== undefined && !all.has(id)) {
      const given = trace.steps.some((step) => step.peer === id && GIVEN.has(step.what));
      all.set(id, { id, name: undefined, at, withinMs: undefined, from: given ? trace.node : undefined });
    }
  }
  return [...all.values()].sort((a, b) => a.at - b.at);
}

/** Builds the tree. Peers may claim anything, even to have it from each other: a node that would be its own ancestor becomes a root. */
export function hopTree(trace: Trace, hops: Hops | undefined): HopTree {
  const all: Hop[] = [];
  const byId = new Map<string, Hop>();
  const rows = found(trace, hops);
  for (const { id, name, at, withinMs } of rows) {
    const hop: Hop = { id, name, at, withinMs, parent: undefined, children: [] };
    all.push(hop);
    byId.set(id, hop);
  }
  const roots: Hop[] = [];
  for (const { id, from } of rows) {
    const hop = byId.get(id);
    const parent = from === undefined ? undefined : byId.get(from);
    if (!hop) {
      continue;
    }
    if (!parent || isBelow(parent, hop)) {
      roots.push(hop);
    } else {
      hop.parent = parent;
      parent.children.push(hop);
    }
  }
  roots.forEach((root) => notBefore(root, -Infinity));
  all.sort((a, b) => a.at - b.at);
  const start = all[0]?.at ?? 0;
  return {
    roots,
    all,
    start,
    end: Math.max(start + 1, all.at(-1)?.at ?? 0),
    unknown: holders(hops).filter((id) => !byId.has(id)),
  };
}

/** Minimum time for a hop, in milliseconds. */
const LEAST = 0.001;

/** Moves each hop after its sender. Clock differences are known only to a millisecond or two, worse under load. */
function notBefore(hop: Hop, earliest: number): void {
  hop.at = Math.max(hop.at, earliest);
  hop.children.forEach((child) => notBefore(child, hop.at + LEAST));
}

function isBelow(hop: Hop, other: Hop): boolean {
  for (let up: Hop | undefined = hop; up; up = up.parent) {
    if (up === other) {
      return true;
    }
  }
  return false;
}

/** Converts times to positions on an axis, 0 to 1. The axis is logarithmic if a few hops are much later than the others. */
export interface Scale {
  place: (at: number) => number;
  logarithmic: boolean;
}

/** Ratio of the last delay to the median delay above which the axis is logarithmic. */
const STRETCHED = 25;

export function scaleOf({ all, start, end }: HopTree): Scale {
  const length = end - start;
  const middle = Math.max(0.1, (all[Math.floor(all.length / 2)]?.at ?? end) - start);
  if (length <= STRETCHED * middle) {
    return { place: (at) => (at - start) / length, logarithmic: false };
  }
  const whole = Math.log1p(length / middle);
  return {
    place: (at) => Math.log1p((at - start) / middle) / whole,
    logarithmic: true,
  };
}
