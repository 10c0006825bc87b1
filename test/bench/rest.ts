/** Measures what a network costs while nobody trades. This program and the released one run side by side, on their own networks. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { begin, vouchsafe } from '../kit/command-line.ts';
import { releasedCheckout } from '../kit/released-program.ts';
import { projectRoot } from '../tidy/project.ts';
import { figure } from './figures.ts';
import { usedSeconds } from './trade/meter.ts';

const SERVICES = 17;
/** The compiler is still optimizing in the first minute. */
const WARM_UP_SECONDS = 90;
const SECONDS = 120;

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-rest-'));
const networks: ReturnType<typeof begin>[] = [];
try {
  for (const checkout of [projectRoot, await releasedCheckout('c9ea441')]) {
    const run = { checkout, passphrase: 'the passphrase of a benchmark' };
    const home = join(folder, String(networks.length));
    const created = await vouchsafe(['network', 'create', '--home', home, '--first-port', '0'], run);
    if (created.code !== 0) throw new Error(created.errors);
    const network = begin(['network', 'start', '--home', home], run);
    networks.push(network);
    await network.says('ready: ', SERVICES);
  }
  await delay(WARM_UP_SECONDS * 1000);
  const [own = 0, released = 0] = await Promise.all(
    networks.map(async ({ pid }) => {
      const before = usedSeconds(String(pid));
      await delay(SECONDS * 1000);
      return (100 * (usedSeconds(String(pid)) - before)) / SECONDS;
    }),
  );
  const result = `${own.toFixed(1)} % of a core; c9ea441 ${released.toFixed(1)} %; ratio ${(own / released).toFixed(2)}`;
  console.log(result);
  figure('A network at rest: 12 validators, an authority and 4 storage nodes', result);
} finally {
  for (const network of networks) await network.end('SIGTERM');
  rmSync(folder, { recursive: true });
}
