import type { ComponentChildren } from 'preact';
import { ago, exact, NONE, shortId, until, when } from '../format';
import { nodeTime } from '../live';
import { PeerLink } from '../names';
import type { Invitation, Member } from '../api';
import { Chip } from '../ui/bits';
import { Icon } from '../ui/icons';
import type { Column } from '../ui/table';
import { withdrawInvitation } from './network-actions';

/** Reason of a removal after which the member has another key. */
const REPLACED = /^replaced by ([0-9a-f]{64})$/;

function Time({ at, children }: { at: number | null; children: string }) {
  return <time title={exact(at)}>{children}</time>;
}

const Name = ({ member, below }: { member: Member; below: ComponentChildren }) => (
  <>
    <PeerLink id={member.id} hint={{ id: member.id, name: member.name, displayName: member.displayName, certified: true }} />
    <div class="below muted cut">{below}</div>
  </>
);

function Reason({ member }: { member: Member }) {
  const successor = REPLACED.exec(member.reason)?.[1];
  return successor ? (
    <span class="cut" title={member.reason}>
      changed its key to {shortId(successor)}
    </span>
  ) : (
    <span class="cut" title={member.reason}>
      {member.reason || <span class="muted">{NONE}</span>}
    </span>
  );
}

export const REMOVED: Column<Member>[] = [
  { id: 'name', title: 'Member', by: (member) => member.name, cell: (member) => <Name member={member} below={member.removed && when(member.removed, nodeTime.peek())} /> },
  { id: 'removed', title: 'Removed', width: '110px', wide: true, by: (member) => member.removed ?? undefined, cell: (member) => <Time at={member.removed}>{ago(member.removed, nodeTime.value)}</Time> },
  { id: 'reason', title: 'Reason', by: (member) => member.reason || undefined, cell: (member) => <Reason member={member} /> },
];

const STATES = { open: 'Open', expired: 'Expired', withdrawn: 'Withdrawn', used: 'Used' } as const;

function InvitationState({ invitation: { state } }: { invitation: Invitation }) {
  return state === 'open' ? <Chip tone="warn" icon="info">Open</Chip> : <Chip tone={state === 'used' ? 'ok' : 'idle'}>{STATES[state]}</Chip>;
}

function Outcome({ invitation }: { invitation: Invitation }) {
  if (invitation.usedBy) {
    return invitation.uses === 1 ? <PeerLink id={invitation.usedBy} /> : <>{invitation.members.length} nodes</>;
  }
  if (invitation.state === 'withdrawn') {
    return <span class="muted">{NONE}</span>;
  }
  return <Time at={invitation.until}>{invitation.until < nodeTime.value ? ago(invitation.until, nodeTime.value) : until(invitation.until, nodeTime.value)}</Time>;
}

/** @param done called after a withdrawal; absent on a node that cannot withdraw invitations */
export const invitationColumns = (done?: () => void): Column<Invitation>[] => [
  {
    id: 'name',
    title: 'For',
    by: (invitation) => invitation.name,
    cell: (invitation) => (
      <>
        <span class="cut">{invitation.name}</span>
        <div class="below muted cut">{invitation.uses > 1 ? `${invitation.members.length} of ${invitation.uses} used` : `by ${invitation.by}`}</div>
      </>
    ),
  },
  { id: 'role', title: 'Role', width: '100px', wide: true, by: (invitation) => invitation.role, cell: (invitation) => invitation.role },
  { id: 'by', title: 'Made by', width: '150px', wide: true, by: (invitation) => invitation.by || undefined, cell: (invitation) => <span class="cut">{invitation.by}</span> },
  { id: 'created', title: 'Made', width: '110px', wide: true, by: (invitation) => invitation.created, cell: (invitation) => <Time at={invitation.created}>{ago(invitation.created, nodeTime.value)}</Time> },
  { id: 'state', title: 'State', width: '130px', by: (invitation) => Object.keys(STATES).indexOf(invitation.state), cell: (invitation) => <InvitationState invitation={invitation} /> },
  { id: 'until', title: 'Expires or used by', width: '210px', roomy: true, by: (invitation) => invitation.until, cell: (invitation) => <Outcome invitation={invitation} /> },
  {
    id: 'actions',
    title: 'Actions',
    width: '58px',
    end: true,
    hiddenTitle: true,
    cell: (invitation) =>
      done &&
      invitation.state === 'open' && (
        <button type="button" class="icon-button small" aria-label={`Withdraw the invitation for ${invitation.name}`} title="Withdraw" onClick={() => withdrawInvitation(invitation, done)}>
          <Icon name="remove" size={16} />
        </button>
      ),
  },
];
