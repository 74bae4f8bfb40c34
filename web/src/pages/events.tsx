import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { base } from '../base';
import { count, exact, plural, shortId, when } from '../format';
import { MOST_ROWS } from '../connection';
import { events, nodeTime } from '../live';
import { nameOf, PeerName } from '../names';
import { go, kept } from '../router';
import { api } from '../session';
import type { NodeEvent } from '../api';
import { attempt, Card, Chip, Copy, Empty, Tabs, type Tone } from '../ui/bits';
import { Icon } from '../ui/icons';
import { Table, type Column } from '../ui/table';
import { useApi } from '../ui/use-api';

const TONES: Record<NodeEvent['severity'], Tone> = { info: 'idle', warning: 'warn', critical: 'bad' };
const KINDS = ['connected', 'disconnected', 'transaction', 'discovery', 'error', 'state', 'health', 'action'];

const filter = kept<string>('events', 'filter', '');
const kind = kept<string>('events', 'kind', '', ['', ...KINDS]);
const severity = kept<'all' | 'warning' | 'critical'>('events', 'severity', 'all', ['all', 'warning', 'critical']);

/** Loaded older events. */
const older = signal<NodeEvent[]>([]);
/** Whether all older events are loaded. */
const complete = signal(false);
const stoppedAt = signal<number | undefined>(undefined);

/** Links IDs and hashes to their pages. Other values are untrusted text. */
function Value({ name, value, event }: { name: string; value: string; event: NodeEvent }) {
  if (!/^[0-9a-f]{64}$/.test(value)) {
    return <>{value}</>;
  }
  if (name === 'hash' || name === 'tx' || name === 'transaction') {
    return (
      <a href={`/admin/transactions/${value}`} title={value}>
        <code>{shortId(value)}</code>
      </a>
    );
  }
  const { peerName, claimedName } = event.fields;
  const hint = name === 'peer' ? { id: value, name: peerName ?? claimedName ?? '', displayName: '', certified: peerName !== undefined } : undefined;
  return (
    <a href={`/admin/peers/${value}`} title={value}>
      <PeerName id={value} hint={hint} />
    </a>
  );
}

/** Shows an event as its sentence. Without one, it shows the fields, except the value that the page is about. */
function Fields({ event, but }: { event: NodeEvent; but?: string | undefined }) {
  if (event.text) {
    return <span class="event-text">{event.text}</span>;
  }
  const fields = Object.entries(event.fields).filter(([name, value]) => value !== but && name !== 'peerName' && name !== 'claimedName');
  return (
    <span class="event-text">
      {fields.map(([name, value], i) => (
        <span key={name}>
          {i > 0 && <span class="muted"> · </span>}
          <span class="muted">{name} </span>
          <Value name={name} value={value} event={event} />
        </span>
      ))}
    </span>
  );
}

/**
 * Lists a few events.
 *
 * @param about ID of the peer that the page is about
 */
export function EventCard({ shown, about }: { shown: NodeEvent[]; about?: string }) {
  return (
    <Card title="Events" aside={<a href="/admin/events">All events</a>}>
      {shown.length === 0 ? (
        <p class="muted">None among the newest 200.</p>
      ) : (
        <ol class="happened">
          {shown.map((event) => (
            <li key={event.sequence}>
              <time class="muted" title={exact(event.at)}>
                {when(event.at, nodeTime.peek())}
              </time>
              <Chip tone={TONES[event.severity]} {...(event.severity === 'info' ? { icon: 'events' as const } : {})}>
                {event.code}
              </Chip>
              <Fields event={event} but={about} />
            </li>
          ))}
        </ol>
      )}
    </Card>
  );
}

const COLUMNS: Column<NodeEvent>[] = [
  { id: 'at', title: 'Time', width: 'var(--event-time-width)', cell: (event) => <time title={exact(event.at)}>{when(event.at, nodeTime.peek())}</time> },
  {
    id: 'code',
    title: 'Event',
    width: '220px',
    cell: (event) => (
      <>
        <a href={`/admin/events/${event.sequence}`} class="chip-link">
          <Chip tone={TONES[event.severity]} {...(event.severity === 'info' ? { icon: 'events' as const } : {})}>
            {event.code}
          </Chip>
        </a>
        <div class="below">
          <Fields event={event} />
        </div>
      </>
    ),
  },
  { id: 'kind', title: 'Kind', width: '120px', wide: true, cell: (event) => <span class="muted">{event.kind}</span> },
  { id: 'fields', title: 'What', wide: true, cell: (event) => <Fields event={event} /> },
];

async function loadOlder(first: number): Promise<void> {
  await attempt(async () => {
    const page = await api('GET', `events?before=${first}&limit=${MOST_ROWS}`);
    older.value = [...page.events, ...older.value];
    complete.value = page.events.length < MOST_ROWS;
    return page.events.length ? `${count(page.events.length)} older events` : 'There are no older events.';
  });
}

/** @param sequence sequence of the event in the address */
export function EventsPage({ sequence }: { sequence: string | undefined }) {
  const all = useMemo(() => {
    const first = events.value[0]?.sequence ?? Infinity;
    return [...older.value.filter((event) => event.sequence < first), ...events.value];
  }, [events.value, older.value]);
  const stopped = stoppedAt.value;
  const fresh = stopped === undefined ? 0 : all.filter((event) => event.sequence > stopped).length;
  const wanted = filter.value.trim().toLowerCase();
  const rows = useMemo(
    () =>
      all
        .filter(
          (event) =>
            (stopped === undefined || event.sequence <= stopped) &&
            // The counts of every ten seconds would bury the other events.
            (kind.value ? event.kind === kind.value : event.code !== 'transactions' || wanted !== '') &&
            (severity.value === 'all' || event.severity === 'critical' || event.severity === severity.value) &&
            (!wanted || `${event.code} ${event.kind} ${event.text ?? ''} ${Object.values(event.fields).join(' ')} ${nameOf(event.fields.peer ?? '')}`.toLowerCase().includes(wanted)),
        )
        .reverse(),
    [all, stopped, kind.value, severity.value, wanted],
  );
  const wantedOne = /^\d{1,15}$/.test(sequence ?? '') ? Number(sequence) : undefined;
  const loaded = all.find((event) => event.sequence === wantedOne);
  const asked = useApi(wantedOne === undefined || loaded ? '' : `events?before=${wantedOne + 1}&limit=1`, 60_000);
  const one = loaded ?? asked.data?.events.find((event) => event.sequence === wantedOne);
  return (
    <>
      <h1 class="unseen">Events</h1>
      {one && <Details event={one} />}
      <Card
        flush
        title="Events"
        aside={
          <div class="buttons">
            {fresh > 0 && <span class="tag own">{count(fresh)} new</span>}
            <button type="button" class="button" aria-pressed={stopped !== undefined} onClick={() => (stoppedAt.value = stopped === undefined ? (all.at(-1)?.sequence ?? 0) : undefined)}>
              <Icon name={stopped === undefined ? 'pause' : 'play'} size={16} /> {stopped === undefined ? 'Pause' : 'Continue'}
            </button>
          </div>
        }
      >
        <div class="bar">
          <label class="search">
            <Icon name="search" size={16} />
            <input type="search" placeholder="Filter by code, peer, text …" aria-label="Filter events" value={filter.value} onInput={(event) => (filter.value = event.currentTarget.value)} />
          </label>
          <Tabs
            label="Severity"
            chosen={severity.value}
            choose={(id) => (severity.value = id)}
            tabs={[
              { id: 'all', text: 'All' },
              { id: 'warning', text: 'Warnings' },
              { id: 'critical', text: 'Critical' },
            ]}
          />
          <select aria-label="Kind" value={kind.value} onChange={(event) => (kind.value = event.currentTarget.value)}>
            <option value="">Every kind</option>
            {KINDS.map((one) => (
              <option key={one} value={one}>
                {one}
              </option>
            ))}
          </select>
        </div>
        <Table
          label="Events, newest first"
          wraps
          columns={COLUMNS}
          rows={rows}
          id={(event) => String(event.sequence)}
          chosen={sequence}
          onChoose={(event) => go(`/admin/events/${event.sequence}`)}
          empty={<Empty icon={all.length ? 'search' : 'events'} title={all.length ? 'No event matches' : 'No events'} />}
        />
        {all.length > 0 && (
          <p class="foot">
            {rows.length < all.length ? `${count(rows.length)} of ${plural(all.length, 'event')}` : plural(all.length, 'event')}
            {!complete.value && all.length >= MOST_ROWS ? (
              <>
                {' '}
                <button type="button" class="link-button" onClick={() => void loadOlder(all[0]?.sequence ?? 0)}>
                  Load older events
                </button>
              </>
            ) : (
              ', all stored events'
            )}
          </p>
        )}
      </Card>
    </>
  );
}

function Details({ event }: { event: NodeEvent }) {
  return (
    <Card
      title={
        <>
          {event.code} <Copy text={JSON.stringify(event)} label="Copy the event as JSON" /> <Copy text={`${location.origin}${base}/admin/events/${event.sequence}`} label="Copy a link to the event" icon="link" />
        </>
      }
      aside={
        <a class="icon-button small" aria-label="Close" title="Close" href="/admin/events">
          <Icon name="close" size={16} />
        </a>
      }
    >
      {event.text && <p class="lead wrap">{event.text}</p>}
      <dl class="facts">
        <dt>When</dt>
        <dd class="wrap">{new Date(event.at).toISOString()}</dd>
        <dt>Kind</dt>
        <dd>
          {event.kind}, {event.severity}, number {event.sequence}
        </dd>
        {Object.entries(event.fields).map(([name, value]) => (
          <>
            <dt key={`${name} name`}>{name}</dt>
            <dd key={name} class="wrap">
              <Value name={name} value={value} event={event} />
            </dd>
          </>
        ))}
      </dl>
    </Card>
  );
}
