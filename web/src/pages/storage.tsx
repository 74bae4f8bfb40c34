import { ago, bytes, count, exact, percent, plural, span, when, YEAR_MILLIS } from '../format';
import { nodeTime } from '../live';
import { PeerLink } from '../names';
import type { Disk, HistoryFetch, Retention, Storage } from '../api';
import { Card, Chip, Meter, Pending, Tile } from '../ui/bits';
import { useApi } from '../ui/use-api';

const LIMITS: Record<Retention['limitedBy'], string> = {
  none: 'no pruning since the start',
  age: 'limited by age, as configured',
  size: 'limited by size',
  count: 'limited by the number of transactions',
  disk: 'limited by the free disk space',
};

/** Whether another limit ends retention before the configured age. */
function isCutShort({ limitedBy, coveredMillis, configuredMillis }: Retention): boolean {
  return limitedBy !== 'none' && limitedBy !== 'age' && coveredMillis < (configuredMillis ?? 0);
}

/** Shows free space, the time that retention covers, and the state of the stored data. */
function StorageTiles({ storage: { disk, retention, history, repairs, scrub } }: { storage: Storage }) {
  const checked = scrub.lastCompletedAt === null ? 'the first scrub is not complete' : `scrubbed ${ago(scrub.lastCompletedAt, nodeTime.value)}`;
  return (
    <>
      <Tile label="Free disk" value={bytes(disk.freeBytes)} note={disk.low ? 'almost full: transactions are refused' : `this node uses ${bytes(disk.usedBytes)}`} tone={disk.low ? 'bad' : undefined} />
      <Tile
        label="Retention covers"
        value={retention.completeSince === null ? 'Nothing yet' : span(retention.coveredMillis)}
        note={history.archive ? 'an archive keeps everything' : LIMITS[retention.limitedBy]}
        tone={isCutShort(retention) ? 'warn' : undefined}
      />
      <Tile label="Stored data" value={repairs.awaiting > 0 ? `${count(repairs.awaiting)} damaged` : 'No damage'} note={repairs.awaiting > 0 ? 'waiting for copies from peers' : checked} tone={repairs.awaiting > 0 ? 'warn' : undefined} />
    </>
  );
}

function DiskCard({ disk }: { disk: Disk }) {
  const used = disk.totalBytes > 0 ? 1 - disk.freeBytes / disk.totalBytes : 0;
  return (
    <Card title="Disk" aside={disk.low && <Chip tone="bad">Almost full</Chip>}>
      <Meter label="Disk use" share={used} tone={disk.low ? 'bad' : undefined}>
        {percent(used)} of {bytes(disk.totalBytes)} used
      </Meter>
      <dl class="facts">
        <dt>This node's files</dt>
        <dd>{bytes(disk.usedBytes)}</dd>
        <dt>Free</dt>
        <dd>
          {bytes(disk.freeBytes)} <span class="muted">(the node needs {bytes(disk.neededBytes)})</span>
        </dd>
        <dt>Folder</dt>
        <dd>{disk.folder}</dd>
      </dl>
    </Card>
  );
}

function Forecast({ capacity, configured }: { capacity: number | null; configured: number }) {
  if (typeof capacity !== 'number') {
    return <span class="muted">too little traffic to tell</span>;
  }
  const isShort = capacity < configured;
  const room = isShort ? `only ${span(capacity)}` : capacity > YEAR_MILLIS ? 'over a year' : span(capacity);
  return <span class={isShort ? 'warn-text' : ''}>at today's rate there is room for {room}</span>;
}

function RetentionCard({ retention }: { retention: Retention }) {
  const { maxBytes, configuredMillis, completeSince } = retention;
  return (
    <Card title="Retention" aside={isCutShort(retention) && <Chip tone="warn">Shorter than configured</Chip>}>
      {maxBytes !== null && (
        <Meter label="Use of the size limit" share={retention.bytes / maxBytes}>
          {bytes(retention.bytes)} of at most {bytes(maxBytes)}
        </Meter>
      )}
      <dl class="facts">
        <dt>Stored</dt>
        <dd>
          {plural(retention.transactions, 'transaction')}, {bytes(retention.bytes)}
        </dd>
        <dt>Complete since</dt>
        <dd title={exact(completeSince)}>{completeSince === null ? 'nothing is stored' : when(completeSince, nodeTime.value)}</dd>
        <dt>Configured age</dt>
        <dd>{configuredMillis === null ? 'unlimited' : span(configuredMillis)}</dd>
        {configuredMillis !== null && (
          <>
            <dt>Forecast</dt>
            <dd>
              <Forecast capacity={retention.capacityMillis} configured={configuredMillis} />
            </dd>
          </>
        )}
      </dl>
    </Card>
  );
}

const PHASES: Record<HistoryFetch['phase'], string> = {
  off: 'not requested',
  waiting: 'waiting for an archive node',
  fetching: 'in progress',
  partial: 'incomplete',
  complete: 'complete',
};

function HistoryCard({ history }: { history: HistoryFetch }) {
  const share = history.end > 0 ? history.reached / history.end : 0;
  return (
    <Card title="Archive and history">
      {history.phase === 'fetching' && (
        <Meter label="Progress of the history fetch" share={share}>
          {percent(share)} fetched
        </Meter>
      )}
      <dl class="facts">
        <dt>This node</dt>
        <dd>{history.archive ? `is an archive, and is serving ${plural(history.readers, 'peer')}` : 'is not an archive'}</dd>
        <dt>History fetch</dt>
        <dd>{history.archive && history.phase === 'waiting' ? 'not compared with another archive node' : PHASES[history.phase]}</dd>
        {history.from && (
          <>
            <dt>From</dt>
            <dd>
              <PeerLink id={history.from} />
            </dd>
          </>
        )}
        {history.transactions > 0 && (
          <>
            <dt>Fetched</dt>
            <dd>
              {plural(history.transactions, 'transaction')}, {bytes(history.bytes)}
            </dd>
          </>
        )}
      </dl>
    </Card>
  );
}

function RepairCard({ storage: { scrub, repairs } }: { storage: Storage }) {
  return (
    <Card title="Scrubbing and repairs" aside={<span class="muted">since the start</span>}>
      {scrub.running && (
        <Meter label="Progress of the scrub" share={scrub.progress}>
          {percent(scrub.progress)} checked in this pass
        </Meter>
      )}
      <dl class="facts">
        <dt>Last complete scrub</dt>
        <dd title={exact(scrub.lastCompletedAt)}>{scrub.lastCompletedAt === null ? 'none yet' : ago(scrub.lastCompletedAt, nodeTime.value)}</dd>
        <dt>Damage found</dt>
        <dd>{repairs.found === 0 ? 'none' : plural(repairs.found, 'transaction')}</dd>
        <dt>Repaired</dt>
        <dd>
          {count(repairs.repaired)}
          {repairs.awaiting > 0 && `; ${count(repairs.awaiting)} waiting for a copy`}
        </dd>
        <dt>Files rebuilt</dt>
        <dd>{count(repairs.rebuiltFiles)}</dd>
      </dl>
    </Card>
  );
}

export function StoragePage() {
  const { data, failure } = useApi('storage', 3_000);
  return (
    <>
      <h1 class="unseen">Storage</h1>
      {data ? (
        <>
          <div class="tiles">
            <StorageTiles storage={data} />
          </div>
          <div class="pair two">
            <DiskCard disk={data.disk} />
            <RetentionCard retention={data.retention} />
            <HistoryCard history={data.history} />
            <RepairCard storage={data} />
          </div>
        </>
      ) : (
        <Card>
          <Pending failure={failure} />
        </Card>
      )}
    </>
  );
}
