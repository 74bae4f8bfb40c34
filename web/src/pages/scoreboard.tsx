import { Card, Chip, Empty, type Tone } from '../ui/bits';
import type { IconName } from '../ui/icons';
import { useApi } from '../ui/use-api';
import type { Criterion } from '../api';

const VERDICTS: Record<Criterion['verdict'], { tone: Tone; icon: IconName; word: string }> = {
  pass: { tone: 'ok', icon: 'ok', word: 'Met' },
  fail: { tone: 'warn', icon: 'warn', word: 'Missed' },
  unknown: { tone: 'idle', icon: 'unknown', word: 'Unknown' },
};

const NOT_APPLICABLE = { tone: 'idle', icon: 'idle', word: 'Does not apply' } as const;

export function TargetsPage() {
  return (
    <>
      <h1 class="unseen">Targets</h1>
      <Scoreboard />
    </>
  );
}

/** Compares the service's targets with this node's measurements. A missed target is not a finding. */
function Scoreboard() {
  const { data, failure } = useApi('scoreboard', 5_000);
  const rows = data?.criteria ?? [];
  return (
    <Card flush title="Performance targets" aside={<span class="muted">measured by this node since its start</span>}>
      {rows.length === 0 ? (
        <Empty icon="unknown" title={failure || 'Asking the node'} />
      ) : (
        <ul class="scores">
          {rows.map((row) => {
            const { tone, icon, word } = row.applicable === false ? NOT_APPLICABLE : VERDICTS[row.verdict];
            return (
              <li key={row.code}>
                <Chip tone={tone} icon={icon}>
                  {word}
                </Chip>
                <div class="score-what">
                  <p>
                    {row.title} <span class="muted">{row.target}</span>
                  </p>
                  <p class="score-how">
                    <code>{row.code}</code> {row.how}
                  </p>
                </div>
                <p class={row.verdict === 'unknown' ? 'score-value muted' : 'score-value'}>{row.measured}</p>
              </li>
            );
          })}
        </ul>
      )}
    </Card>
  );
}
