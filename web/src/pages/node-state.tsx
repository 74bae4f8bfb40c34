import { brief, count, NONE } from '../format';
import { nodeTime, peers } from '../live';
import { lagUnit } from '../network-status';
import type { MemberStatus } from '../api';
import { type KnownNode, STATES, stateOfNode, timeLeft } from '../nodes';
import { Chip } from '../ui/bits';

export function StateChip({ node }: { node: KnownNode }) {
  const { peer, status } = node;
  const state = stateOfNode(node);
  const { tone, word } = STATES[state];
  if (state === 'silent' || state === 'gone' || state === 'left' || state === 'away') {
    const away = peer?.since ? nodeTime.value - peer.since : status?.heardAgeMillis;
    return <Chip tone={tone}>{away ? `${word} ${brief(away)}` : word}</Chip>;
  }
  if (state === 'failing' && peer) {
    return (
      <Chip tone={peer.failures <= 1 ? 'warn' : tone}>
        {word} {peer.failures}/{peers.value.failureThreshold}
      </Chip>
    );
  }
  return (
    <Chip tone={tone} icon={state === 'unverified' ? 'unknown' : tone}>
      {word}
    </Chip>
  );
}

/** Shows how many transactions a member lacks, and for how long it can still get them from this node. */
export function Behind({ status }: { status: MemberStatus | undefined }) {
  if (!status || status.behind === null) {
    return status?.summary ? <span title="Unknown">?</span> : <span class="muted">{NONE}</span>;
  }
  const left = timeLeft(status, true);
  return (
    <>
      <span class={status.behind > 0 && status.state !== 'online' && status.role !== 'leaf' ? 'warn-text' : ''} title={`It lacks up to ${count(status.behind)} ${lagUnit(status)}s`}>
        {count(status.behind)}
      </span>
      {left && <div class="second-line muted">{left}</div>}
    </>
  );
}

export function rolesOf({ status, member }: KnownNode): string {
  return [status?.role || member?.role, status?.authority && 'authority', status?.summary?.archive && 'archive'].filter(Boolean).join(', ');
}
