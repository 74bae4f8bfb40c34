import { signal } from '@preact/signals';
import { word } from '../commands';
import { count } from '../format';
import { api } from '../session';
import type { Invitation, Invited, Member, Rights } from '../api';
import { AsCommand, attempt, confirm, confirmUntilDone, Notices, report, say, Tabs } from '../ui/bits';
import { differenceOf, draftOf, optionsOf, optionsOfDifference, RightsFields, rightsOf } from './leaf-rights';

const TIMES = [
  { id: '1h', text: '1 hour', words: 'an hour', seconds: 3_600 },
  { id: '1d', text: '1 day', words: 'a day', seconds: 86_400 },
  { id: '7d', text: '7 days', words: 'seven days', seconds: 604_800 },
] as const;

const ROLES = [
  { id: 'full', text: 'Full', says: 'The node sends and receives transactions.' },
  { id: 'read-only', text: 'Read-only', says: 'The node receives transactions and cannot send any.' },
  { id: 'leaf', text: 'Leaf', says: 'The node receives and publishes only these topics.' },
] as const;

/** Names that certificates can hold. */
const NAME = '[A-Za-z0-9][A-Za-z0-9._\\-]{0,62}';

/** Longest reason and longest name of an operator that the node accepts. */
const MOST_REASON = 200;
const MOST_OPERATOR = 64;

/** Only this browser stores the operator's name. */
const STORED = 'sorcha-peer-operator';
const operator = signal(localStorage.getItem(STORED) ?? '');

const name = signal('');
const role = signal<(typeof ROLES)[number]['id']>('full');
const time = signal<(typeof TIMES)[number]['id']>('1h');
const reason = signal('');
const leaves = signal('1');
const topics = draftOf({ receive: [], publish: [] });

/** Returns the number of nodes that the invitation admits. */
function uses(): number {
  return role.value === 'leaf' ? Number(leaves.value) || 1 : 1;
}

function whoJoins(nodes: number, when = ''): string {
  return nodes === 1 ? `first node that uses it${when} becomes a member` : `first ${count(nodes)} nodes that use it${when} become members`;
}

/** Returns the operator for the register and the event log. */
function by(): string {
  const given = operator.value.trim();
  localStorage.setItem(STORED, given);
  return given || 'dashboard';
}

function Operator() {
  return (
    <label class="field">
      <span>Your name, for the event log (optional)</span>
      <input autocomplete="off" maxLength={MOST_OPERATOR} value={operator.value} onInput={(event) => (operator.value = event.currentTarget.value)} />
    </label>
  );
}

function LeafChoices() {
  return (
    <>
      <RightsFields draft={topics} required />
      <label class="field">
        <span>Number of leaves{uses() > 1 && `, with names such as ${name.value || 'NAME'}-1`}</span>
        <input type="number" required min={1} value={leaves.value} onInput={(event) => (leaves.value = event.currentTarget.value)} />
      </label>
    </>
  );
}

function InvitationChoices({ members }: { members: Member[] }) {
  const take = (input: HTMLInputElement) => {
    name.value = input.value;
    const taken = members.some((one) => one.name === input.value);
    input.setCustomValidity(taken ? `${input.value} is a member already: choose another name.` : '');
  };
  return (
    <>
      <p>The invitation is one line of text. The {whoJoins(uses())}.</p>
      <label class="field">
        <span>Name of the new member</span>
        <input autocomplete="off" required pattern={NAME} title="Letters, digits, dots, hyphens and underscores" placeholder="lab-2" value={name.value} onInput={(event) => take(event.currentTarget)} />
      </label>
      <div class="field">
        <span>Role</span>
        <Tabs label="Role" tabs={ROLES.map(({ id, text }) => ({ id, text }))} chosen={role.value} choose={(id) => (role.value = id)} />
      </div>
      <p>{ROLES.find((one) => one.id === role.value)?.says}</p>
      {role.value === 'leaf' && <LeafChoices />}
      <div class="field">
        <span>Valid for</span>
        <Tabs label="Valid for" tabs={TIMES.map(({ id, text }) => ({ id, text }))} chosen={time.value} choose={(id) => (time.value = id)} />
      </div>
      <Operator />
    </>
  );
}

/** Asks for name, role and time, makes an invitation, and shows its line once. */
export function invite(members: Member[], done: () => void): void {
  confirmUntilDone({
    title: 'Invite a node',
    text: <InvitationChoices members={members} />,
    command: () => `sorcha-peer network invite --name ${word(name.value || 'NAME')}${role.value === 'full' ? '' : ` --role ${role.value}`}${role.value === 'leaf' ? ` --uses ${uses()} ${optionsOf(topics)}` : ''} --valid ${time.value}`,
    action: 'Invite',
    act: async () => {
      const { seconds, words } = TIMES.find((one) => one.id === time.value) ?? TIMES[0];
      const guest = name.value;
      const terms = role.value === 'leaf' ? { uses: uses(), ...rightsOf(topics) } : {};
      const invited = await api('POST', 'network/invitations', { name: guest, role: role.value, seconds, by: by(), ...terms });
      name.value = '';
      done();
      show(guest, words, invited);
      say(`${guest} is invited.`);
    },
  });
}

function show(guest: string, words: string, { invitation, uses, notices }: Invited): void {
  confirm({
    title: `Invitation for ${guest}`,
    text: (
      <>
        <p>This page shows the line only once. Treat it like a password: the {whoJoins(uses, ` within ${words}`)}.</p>
        <AsCommand command={invitation} label="Invitation" copy="Copy the invitation" elsewhere />
        <AsCommand command={`sorcha-peer run --join '${invitation}'`} label="On the machine of the new member" elsewhere />
        <Notices notices={notices} />
      </>
    ),
    action: 'Done',
  });
}

/** Asks for the new topics of a leaf, and sends the difference. */
export function changeRights(member: Member, rights: Rights): void {
  const draft = draftOf(rights);
  const difference = () => differenceOf(member.name, rights, draft);
  confirmUntilDone({
    title: `Change the rights of ${member.name}`,
    text: (
      <>
        <p>It may also get the stored messages of a new topic, and keeps what it has. Messages in its outbox that it may no longer publish become dead letters.</p>
        <RightsFields draft={draft} />
        <Operator />
      </>
    ),
    command: () => {
      const options = optionsOfDifference(difference());
      return `sorcha-peer network rights${options && ` ${word(member.name)}${options}`}`;
    },
    action: 'Change',
    act: async () => {
      if (optionsOfDifference(difference())) {
        const { notices } = await api('POST', `network/members/${member.id}/rights`, { ...difference(), by: by() });
        report(`The rights of ${member.name} were changed.`, notices);
      }
    },
  });
}

/** Asks for a confirmation and withdraws an open invitation. */
export function withdrawInvitation(invitation: Invitation, done: () => void): void {
  confirm({
    title: `Withdraw the invitation for ${invitation.name}?`,
    text: (
      <>
        <p>No further node can join with it. Nodes that have already joined remain members.</p>
        <Operator />
      </>
    ),
    command: () => `sorcha-peer network withdraw ${invitation.id}`,
    action: 'Withdraw',
    dangerous: true,
    act: () =>
      attempt(async () => {
        await api('POST', `network/invitations/${invitation.id}/withdraw`, { by: by() });
        done();
        return `The invitation for ${invitation.name} was withdrawn.`;
      }),
  });
}

/** Asks for a reason and removes a member from the network. */
export function removeMember(member: Member, done: () => void): void {
  reason.value = '';
  confirmUntilDone({
    title: `Remove ${member.name} from the network?`,
    text: <RemovalChoices member={member} />,
    command: () => `sorcha-peer network remove ${word(member.name)}${reason.value.trim() ? ` --reason ${word(reason.value.trim())}` : ''}`,
    action: 'Remove',
    dangerous: true,
    act: async () => {
      const { notices } = await api('POST', `network/members/${member.id}/remove`, { reason: reason.value.trim(), by: by() });
      done();
      report(`${member.name} was removed from the network.`, notices);
    },
  });
}

function RemovalChoices({ member }: { member: Member }) {
  return (
    <>
      <p>
        Every node ends its connections to {member.name} and refuses new ones: connected nodes within seconds, others when they connect again. This cannot be undone. The machine can join again only with a new key
        and a new invitation.
      </p>
      <label class="field">
        <span>Reason, shown to all members and to {member.name} (optional)</span>
        <input autocomplete="off" maxLength={MOST_REASON} value={reason.value} onInput={(event) => (reason.value = event.currentTarget.value)} />
      </label>
      <Operator />
    </>
  );
}
