import { amount, amounts, brief, NONE } from '../format';
import { nodeTime, peers } from '../live';
import type { MemberStatus } from '../api';
import { type KnownNode, stateOfNode, STATES } from '../nodes';
import { Chip } from '../ui/bits';
import { lagAge, Unknown } from './site-figures';

export function StateChip({ node }: { node: KnownNode }) {
  const { peer, status } = node;
  const state = stateOfNode(node);
  const { tone, word } = STATES[state];
  if (state === 'silent' || state === 'gone' || state === 'left' || state === 'away') {
    const away = peer?.since ? nodeTime.value - peer.since : status?.heardAgeMillis;
    return <Chip tone={tone}>{away ? `${word} ${brief(away)}` : word}</Chip>;
  }
  if (state === 'slow' && node.member) {
    // The sites of a private network are far apart, so a long round trip is no fault.
    return <Chip tone="ok">Online, slow</Chip>;
  }
  if (state === 'failing' && peer) {
    return (
      <Chip tone={peer.failures <= 1 ? 'warn' : tone}>
        {word} {peer.failures}/{peers.value.failureThreshold}
      </Chip>
    );
  }
  return (
    <Chip tone={tone} icon={state === 'unverified' || state === 'unknown' ? 'unknown' : tone}>
      {word}
    </Chip>
  );
}

/** Counts the failed checks of an absent peer, whose chip has its age instead. */
export function Failures({ node }: { node: KnownNode }) {
  const { peer } = node;
  if (!peer || !['gone', 'left'].includes(stateOfNode(node))) {
    return null;
  }
  const { rows, failureThreshold } = peers.value;
  const text = rows.has(peer.id) ? peer.failures > 0 && `${peer.failures}/${failureThreshold} failures` : 'out of the table';
  return text ? <div class="second-line muted failures">{text}</div> : null;
}

/** Shows what a member lacks. */
export function Behind({ status }: { status: MemberStatus | undefined }) {
  if (!status || status.behind === null) {
    return status?.summary || status?.role === 'leaf' ? <Unknown /> : <span class="muted">{NONE}</span>;
  }
  if (status.behind === 0) {
    return <span class="muted">nothing</span>;
  }
  const [first, second] = amounts(status.behindContents, status.behind);
  return (
    <div class={status.state !== 'online' && status.role !== 'leaf' ? 'lag warn-text' : 'lag'} title={`It lacks up to ${amount(status.behindContents, status.behind)} (${lagAge(status)})`}>
      {first}
      {second ? <div class="second-line">{second}</div> : status.role === 'leaf' && <div class="second-line muted">{lagAge(status)}</div>}
    </div>
  );
}

export function rolesOf({ status, member }: KnownNode): string {
  return [status?.role || member?.role, status?.authority && 'authority', status?.summary?.archive && 'archive'].filter(Boolean).join(', ');
}
