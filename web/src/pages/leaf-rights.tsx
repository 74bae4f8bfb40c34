import { type Signal, signal } from '@preact/signals';
import { word } from '../commands';
import type { Rights } from '../api';

/** The two lists of patterns as an operator has typed them. */
export type RightsDraft = Record<keyof Rights, Signal<string>>;

export function draftOf({ receive, publish }: Rights): RightsDraft {
  return { receive: signal(receive.join(', ')), publish: signal(publish.join(', ')) };
}

export function rightsOf({ receive, publish }: RightsDraft): Rights {
  const split = (text: string) => text.split(/[\s,]+/).filter(Boolean);
  return { receive: split(receive.value), publish: split(publish.value) };
}

/** Returns the options of the equivalent command. */
export function optionsOf(draft: RightsDraft): string {
  const { receive, publish } = rightsOf(draft);
  return `--receive ${word(receive.join(','))} --publish ${word(publish.join(','))}`;
}

function covers(pattern: string, other: string): boolean {
  return pattern.endsWith('*') && other.startsWith(pattern.slice(0, -1));
}

/** Returns what the operator has changed in a leaf's lists. The rest may have been changed elsewhere, and must stay so. */
export function differenceOf(name: string, before: Rights, draft: RightsDraft) {
  const compare = (was: string[], typed: string[]) => {
    const is = typed.map((pattern) => pattern.replaceAll('{name}', name));
    const removed = was.filter((pattern) => !is.includes(pattern));
    // A removal also takes the narrower patterns.
    return { removed, added: is.filter((pattern) => !was.includes(pattern) || removed.some((wider) => covers(wider, pattern))) };
  };
  const after = rightsOf(draft);
  const receive = compare(before.receive, after.receive);
  const publish = compare(before.publish, after.publish);
  return { addReceive: receive.added, removeReceive: receive.removed, addPublish: publish.added, removePublish: publish.removed };
}

/** Returns the options of the command that makes this change, each after a space. */
export function optionsOfDifference(difference: ReturnType<typeof differenceOf>): string {
  return Object.entries(difference)
    .filter(([, patterns]) => patterns.length > 0)
    .map(([key, patterns]) => ` --${key.replace(/[A-Z]/, '-$&').toLowerCase()} ${word(patterns.join(','))}`)
    .join('');
}

export function topicsText(patterns: string[]): string {
  return patterns.join(', ') || 'nothing';
}

function Topics({ label, text, required }: { label: string; text: Signal<string>; required: boolean }) {
  return (
    <label class="field">
      <span>{label}</span>
      <input autocomplete="off" autocapitalize="off" spellcheck={false} required={required} value={text.value} onInput={(event) => (text.value = event.currentTarget.value)} />
    </label>
  );
}

/** @param required whether at least one list must be filled in */
export function RightsFields({ draft, required = false }: { draft: RightsDraft; required?: boolean }) {
  return (
    <>
      <Topics label="Topics that it receives" text={draft.receive} required={required && !draft.publish.value} />
      <Topics label="Topics that it publishes" text={draft.publish} required={false} />
      <p class="muted">{"For example: all.*, to.{name}.* where {name} is the leaf's name. An empty list permits nothing."}</p>
    </>
  );
}
