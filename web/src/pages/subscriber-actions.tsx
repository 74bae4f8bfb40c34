import { signal } from '@preact/signals';
import { commandWith, inBatches, totalCount } from '../batches';
import { word } from '../commands';
import { plural, unitOf } from '../format';
import { nodeTime } from '../live';
import { api } from '../session';
import type { Subscriber } from '../api';
import { attempt, confirm, report, Tabs } from '../ui/bits';

const PLACES = [
  { id: 'hour', text: 'Last hour', says: 'gets everything of the last hour again' },
  { id: 'time', text: 'A time', says: 'continues with what this node received at that time or later' },
  { id: 'oldest', text: 'Oldest', says: 'gets everything that this node still keeps again' },
  { id: 'newest', text: 'Newest', says: 'passes over everything that waits for it, and gets only what is new' },
] as const;

const place = signal<(typeof PLACES)[number]['id']>('hour');
const time = signal('');

function RewindChoices({ name }: { name: string }) {
  return (
    <>
      <div class="field">
        <Tabs label="Where it continues" tabs={[...PLACES]} chosen={place.value} choose={(id) => (place.value = id)} />
      </div>
      <p>
        {name} {PLACES.find((one) => one.id === place.value)?.says}.
      </p>
      {place.value === 'time' && (
        <label class="field">
          <span>Local time</span>
          <input type="datetime-local" required value={time.value} onInput={(event) => (time.value = event.currentTarget.value)} />
        </label>
      )}
    </>
  );
}

/** Returns the chosen place as the options of the command and as the body of the request. */
function destination(): { options: string; body: object } {
  if (place.value === 'hour') {
    return { options: '--since 1h', body: { since: Math.floor(nodeTime.peek()) - 3_600_000 } };
  }
  if (place.value === 'time') {
    const since = Date.parse(time.value);
    return { options: `--since ${Number.isNaN(since) ? 'TIME' : new Date(since).toISOString().replace('.000', '')}`, body: { since } };
  }
  return { options: `--${place.value}`, body: { to: place.value } };
}

/** Asks where a subscriber should continue, and moves it there. */
export function rewind(subscriber: Subscriber): void {
  const { name } = subscriber;
  place.value = 'hour';
  confirm({
    title: `Rewind ${name}`,
    text: <RewindChoices name={name} />,
    command: () => `sorcha-peer subscribers rewind ${word(name)} ${destination().options}`,
    action: 'Rewind',
    act: () =>
      attempt(async () => {
        const { behind, notices } = await api('POST', `subscribers/${name}/move`, destination().body);
        report(`${name} was moved, and is ${plural(behind, unitOf(subscriber))} behind.`, notices);
      }),
  });
}

/** Asks for confirmation, and skips the item. The node refuses if the subscriber has passed it meanwhile. */
export function skip(subscriber: Subscriber, sequence: number, done: () => void): void {
  const { name } = subscriber;
  confirm({
    title: `Skip this ${unitOf(subscriber)} for ${name}?`,
    text: <p>{name} continues with the next {unitOf(subscriber)}. The node keeps this one as rejected, until you retry or discard it.{subscriber.streaming && !subscriber.failure && ' If the handler hangs, also restart the application.'}</p>,
    command: `sorcha-peer subscribers skip ${word(name)} --sequence ${sequence}`,
    action: 'Skip',
    act: () =>
      attempt(async () => {
        await api('POST', `subscribers/${name}/skip`, { sequence });
        done();
        return `${name} has skipped the ${unitOf(subscriber)}.`;
      }),
  });
}

/** Delivers the rejected items at some positions again. */
export function retry(subscriber: Subscriber, positions: number[], done: () => void): Promise<void> {
  const { name } = subscriber;
  return attempt(async () => {
    const responses = await inBatches(positions, (batch) => api('POST', `subscribers/${name}/rejections/retry`, { positions: batch }));
    done();
    report(`Retrying ${plural(totalCount(responses), `rejected ${unitOf(subscriber)}`)} for ${name}.`, responses.flatMap((response) => response.notices ?? []));
  });
}

/** Does the same after a confirmation. */
export function retryAll(subscriber: Subscriber, positions: number[], done: () => void): void {
  const { name } = subscriber;
  confirm({
    title: `Retry ${plural(positions.length, `rejected ${unitOf(subscriber)}`)} for ${name}?`,
    text: <p>A retry comes after newer {unitOf(subscriber)}s, so discard those with outdated state instead.</p>,
    ...commandWith(`sorcha-peer subscribers retry ${word(name)}`, positions),
    action: 'Retry',
    act: () => retry(subscriber, positions, done),
  });
}

/**
 * Asks for confirmation, and discards the rejected items at some positions.
 *
 * @param all whether these are all of them, so that the count of those without a copy goes too
 */
export function discard(subscriber: Subscriber, positions: number[], all: boolean, done: () => void): void {
  const { name } = subscriber;
  const withoutCopy = all ? subscriber.rejectedWithoutCopy : 0;
  const rejected = (many: number) => plural(many, `rejected ${unitOf(subscriber)}`);
  confirm({
    title: `Discard ${rejected(positions.length)}?`,
    text: (
      <p>
        {name} does not get {positions.length === 1 ? 'it' : 'them'} again. {withoutCopy > 0 && `The node also forgets its count of ${rejected(withoutCopy)} without a copy. `}This cannot be undone.
      </p>
    ),
    ...commandWith(`sorcha-peer subscribers discard ${word(name)}`, positions),
    action: 'Discard',
    dangerous: true,
    ...(all && { typed: String(positions.length) }),
    act: () =>
      attempt(async () => {
        const count = totalCount(await inBatches(positions, (batch) => api('POST', `subscribers/${name}/rejections/discard`, { positions: batch, ...(withoutCopy > 0 && { withoutCopy }) })));
        done();
        return `${rejected(count)} ${count === 1 ? 'was' : 'were'} discarded.`;
      }),
  });
}

/** Asks for confirmation, and lets a suspended subscriber continue after its gap. */
export function resume({ name }: Subscriber, done: () => void): void {
  confirm({
    title: `Resume ${name}?`,
    text: <p>{name} accepts the gap, and continues with what this node still has.</p>,
    command: `sorcha-peer subscribers resume ${word(name)}`,
    action: 'Resume',
    act: () =>
      attempt(async () => {
        await api('POST', `subscribers/${name}/resume`);
        done();
        return `${name} was resumed.`;
      }),
  });
}
