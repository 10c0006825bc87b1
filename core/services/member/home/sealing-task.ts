/** Shows the encryption of an earlier release's data as a task in the app. */
import { createHash } from 'node:crypto';
import type { MemberHost } from '../member.ts';

export function sealingTask(home: string, host: MemberHost): (done: number, total: number) => void {
  const id = createHash('sha256').update(home).digest('hex').slice(0, 24);
  let shown = -1;
  return (done, total) => {
    const percent = Math.floor((100 * done) / total);
    if (percent === shown) return;
    shown = percent;
    const task = { id, kind: 'home.encrypt', subject: '', about: null, error: null, cancellable: false };
    host.tell('work', { ...task, state: done < total ? 'running' : 'done', progress: { step: 'encrypt', fraction: done / total } });
  };
}
