/** Probes the network's services for a member's program, and logs each change of the connection. */
import { english } from '../../../../base/sentence.ts';
import { explainParts, troubledParts } from '../../../../operations/connection.ts';
import type { Member } from '../../work/member.ts';

/** The pause between two probes. It is shorter during a trouble, to notice its end soon. */
const PROBE_MS = { working: 60_000, troubled: 10_000 };

export function watchConnection({ participant: { connection }, scheduler, host, changed }: Member): void {
  let reported = '';
  const run = async () => {
    await connection.probe();
    const view = await connection.recentView();
    const trouble = explainParts(troubledParts(view)).map(english).join(' ');
    if (trouble !== reported && (trouble !== '' || view.state === 'working')) {
      reported = trouble;
      host.log(trouble || 'The network answers again.');
      changed('network');
    }
    return view.state === 'working' ? PROBE_MS.working : PROBE_MS.troubled;
  };
  scheduler.add({ name: 'connection', run, isInterruptible: true }).start();
}
