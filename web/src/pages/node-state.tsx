import { amount, amounts, brief, NONE } from '../format';
import { nodeTime, peers } from '../live';
import type { MemberStatus } from '../api';
import { type KnownNode, stateOfNode, STATES } from '../nodes';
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

/** Shows what a member lacks. */
export function Behind({ status }: { status: MemberStatus | undefined }) {
  if (!status || status.behind === null) {
    return status?.summary ? <span title="Unknown">?</span> : <span class="muted">{NONE}</span>;
  }
  if (status.behind === 0) {
    return <span class="muted">nothing</span>;
  }
  const [first, second] = amounts(status.behindContents, status.behind);
  return (
    <div class={status.state !== 'online' && status.role !== 'leaf' ? 'lag warn-text' : 'lag'} title={`It lacks up to ${amount(status.behindContents, status.behind)}`}>
      {first}
      {second && <div class="second-line">{second}</div>}
    </div>
  );
}

export function rolesOf({ status, member }: KnownNode): string {
  return [status?.role || member?.role, status?.authority && 'authority', status?.summary?.archive && 'archive'].filter(Boolean).join(', ');
}
