import { signal } from '@preact/signals';
import { until } from '../format';
import { nodeTime } from '../live';
import { api } from '../session';
import { attempt, confirm, Tabs } from '../ui/bits';
import { useApi } from '../ui/use-api';

/** Levels in the order of growing detail. */
const LEVELS = [
  { id: 'warn', text: 'Warn', says: 'Only warnings and errors.' },
  { id: 'info', text: 'Info', says: 'Events of the node and its peers.' },
  { id: 'debug', text: 'Debug', says: 'Also every transaction and dial, with the reasons of failures.' },
  { id: 'trace', text: 'Trace', says: 'Every input and effect: many lines per transaction.' },
] as const;

const SPANS = [
  { id: '10m', text: '10 minutes', seconds: 600 },
  { id: '1h', text: '1 hour', seconds: 3_600 },
] as const;

const level = signal<(typeof LEVELS)[number]['id']>('debug');
const time = signal<(typeof SPANS)[number]['id']>('10m');

function Choices({ usual }: { usual: string }) {
  return (
    <>
      <div class="field">
        <span>Level</span>
        <Tabs label="Level" tabs={LEVELS.map(({ id, text }) => ({ id, text }))} chosen={level.value} choose={(id) => (level.value = id)} />
      </div>
      <p>{LEVELS.find((one) => one.id === level.value)?.says}</p>
      <div class="field">
        <span>Duration; afterwards the level is {usual} again</span>
        <Tabs label="Duration" tabs={SPANS.map(({ id, text }) => ({ id, text }))} chosen={time.value} choose={(id) => (time.value = id)} />
      </div>
    </>
  );
}

/** Shows the log level and changes it for a limited time. */
export function LogLevelSetting() {
  const { data, again } = useApi('log-level', 10_000);
  if (!data) {
    return null;
  }
  const change = () =>
    confirm({
      title: 'Change the log level?',
      text: <Choices usual={data.usual} />,
      command: () => `sorcha-peer log-level ${level.value} --for ${time.value}`,
      action: 'Change',
      act: () =>
        attempt(async () => {
          const { seconds } = SPANS.find((one) => one.id === time.value) ?? SPANS[0];
          const { level: now } = await api('POST', 'log-level', { level: level.value, seconds });
          again();
          return `The log level is ${now}.`;
        }),
    });
  return (
    <>
      {data.level}
      {data.until !== null && (
        <span class="muted">
          {' '}
          ({data.usual} again {until(data.until, nodeTime.value)})
        </span>
      )}{' '}
      <button type="button" class="link-button" onClick={change}>
        Change
      </button>
    </>
  );
}
