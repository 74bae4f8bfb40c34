import { useEffect, useMemo } from 'preact/hooks';
import { learnNames } from './directory';
import { brief, YEAR_MILLIS } from './format';
import { everyPeer, now } from './live';
import { needsAttention, useNetworkStatus } from './network-status';
import { isRemoved } from './removal';
import type { Member, MemberStatus, Network, Peer } from './api';
import type { Tone } from './ui/bits';
import { useApi } from './ui/use-api';

/** A node with everything that this node knows about it. At least one of the three sources is present. */
export interface KnownNode {
  id: string;
  /** This node's link to it. */
  peer?: Peer;
  /** What it and its neighbours report, if the nodes share summaries. */
  status?: MemberStatus;
  /** Its entry in the register of a private network. */
  member?: Member;
  /** Whether it is the authority, and this node warns that it cannot be reached. */
  unreachable?: boolean;
}

export interface Nodes {
  all: KnownNode[];
  removed: Member[];
  network: Network | undefined;
  /** Whether the nodes share summaries; undefined until the node has answered. */
  sharing: boolean | undefined;
}

type State = Peer['state'] | 'slow' | 'refused' | 'self' | 'expired' | 'troubled' | 'away' | 'unlinked' | 'unreachable' | 'unknown';

/** States in the order of the list, problems first. */
export const STATES: Record<State, { tone: Tone; word: string; rank: number }> = {
  failing: { tone: 'bad', word: 'Failing', rank: 0 },
  refused: { tone: 'bad', word: 'Refused', rank: 0 },
  silent: { tone: 'warn', word: 'Silent', rank: 1 },
  unreachable: { tone: 'warn', word: 'Unreachable', rank: 1 },
  gone: { tone: 'bad', word: 'Gone', rank: 2 },
  expired: { tone: 'bad', word: 'Expired', rank: 3 },
  troubled: { tone: 'warn', word: 'Warning', rank: 4 },
  slow: { tone: 'warn', word: 'Slow', rank: 5 },
  online: { tone: 'ok', word: 'Online', rank: 6 },
  self: { tone: 'ok', word: 'This node', rank: 7 },
  unlinked: { tone: 'idle', word: 'Not linked', rank: 8 },
  unverified: { tone: 'idle', word: 'Unverified', rank: 8 },
  unknown: { tone: 'idle', word: 'Unknown', rank: 8 },
  left: { tone: 'idle', word: 'Left', rank: 9 },
  revoked: { tone: 'idle', word: 'Revoked', rank: 9 },
  away: { tone: 'idle', word: 'Away', rank: 10 },
};

/** Returns the state of a node. A leaf learns from its own calls alone that an authority to which it has no link is missing. */
export function stateOfNode(node: KnownNode): State {
  const state = reportedState(node);
  if (isRemoved.peek() && state !== 'self') {
    return 'unknown';
  }
  return node.unreachable && (state === 'unverified' || state === 'unlinked') ? 'unreachable' : state;
}

/** Combines the sources into one state. Whichever of them first notices an absence decides. */
function reportedState({ id, peer, status, member }: KnownNode): State {
  const moment = now.peek();
  if (id === moment?.status.id) {
    return 'self';
  }
  if (member && moment && member.until < moment.at) {
    return 'expired';
  }
  if (peer?.presence === 'revoked' || status?.state === 'revoked') {
    return 'revoked';
  }
  if (peer?.presence === 'refused' || peer?.presence === 'silent' || peer?.presence === 'gone' || peer?.presence === 'left') {
    return peer.presence;
  }
  const linked = peer?.status ?? peer?.state;
  if (!status && member && peer?.presence === 'unlinked' && linked === 'online') {
    // Only an earlier check speaks for it, as for the spare hub of a leaf.
    return 'unlinked';
  }
  if (!status) {
    const registered = member?.status === 'removed' ? undefined : member?.status;
    return linked ?? registered ?? (member?.connected ? 'online' : 'unverified');
  }
  if (status.state !== 'online' && status.role === 'leaf') {
    return 'away';
  }
  if (status.state !== 'online') {
    return status.state === 'unverified' ? (linked ?? 'unverified') : status.state;
  }
  return needsAttention(status) ? 'troubled' : !linked || linked === 'unverified' ? 'online' : linked;
}

export function isLeaf({ status, member }: KnownNode): boolean {
  return (member ?? status)?.role === 'leaf';
}

/** Whether a node belongs in the list of leaves instead of the main one. */
export function isOtherLeaf(node: KnownNode): boolean {
  return isLeaf(node) && stateOfNode(node) !== 'self';
}

export function isOnline(node: KnownNode): boolean {
  return ['online', 'slow', 'self', 'troubled', 'unlinked'].includes(stateOfNode(node));
}

export function isTroubled(node: KnownNode): boolean {
  return (node.unreachable === true && !isRemoved.peek()) || STATES[stateOfNode(node)].rank <= STATES.troubled.rank || (node.status !== undefined && needsAttention(node.status));
}

/** Says for how long this node can still keep what an absent member lacks: the rest of the forecast that the Storage page shows. */
export function useTimeLeft(status: MemberStatus | undefined): string {
  // A leaf has its share instead, which also includes the topics of others.
  const share = status?.behind && status.state !== 'online' && status.role !== 'leaf' ? status.retentionShare : null;
  const capacity = useApi(share ? 'storage' : '', 3_000).data?.retention.capacityMillis;
  if (typeof share !== 'number') {
    return '';
  }
  if (share >= 1) {
    return 'this node no longer keeps all that it lacks';
  }
  if (typeof capacity !== 'number') {
    return capacity === null ? 'this node can keep them, but has had too little traffic for a forecast' : 'this node can keep them';
  }
  const left = capacity * (1 - share);
  return `this node can keep them for ${left > YEAR_MILLIS ? 'over a year' : `about ${brief(left)} more`} at today's rate`;
}

/** Polls what the node knows about its peers and the members of its network, and joins it by ID. */
export function useNodes(): Nodes {
  const overview = useNetworkStatus().data;
  const network = useApi('network', 15_000).data;
  const members = useApi(network?.self ? 'network/members' : '', 3_000).data?.members;
  const table = everyPeer.value;
  const unreachable = now.value?.status.findings.some(({ code }) => code === 'network.authority-unreachable') ? network?.authority?.id : undefined;
  useEffect(() => members && learnNames(members.map(({ id, name, displayName }) => ({ id, name, displayName, certified: true }))), [members]);
  const joined = useMemo(() => {
    const byId = new Map<string, KnownNode>();
    const add = (part: KnownNode) => byId.set(part.id, { ...byId.get(part.id), ...part });
    const removed = members?.filter((member) => member.removed !== null) ?? [];
    for (const peer of table.values()) {
      add({ id: peer.id, peer });
    }
    for (const status of overview?.sharing ? overview.members : []) {
      add({ id: status.id, status });
    }
    for (const member of members?.filter((one) => one.removed === null) ?? []) {
      add({ id: member.id, member });
    }
    if (unreachable && byId.has(unreachable)) {
      add({ id: unreachable, unreachable: true });
    }
    for (const { id } of removed) {
      byId.delete(id);
    }
    return { all: [...byId.values()], removed };
  }, [table, overview, members, unreachable]);
  return { ...joined, network, sharing: overview?.sharing };
}
