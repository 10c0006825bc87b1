/** A network of twelve validators whose members type commands. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ready, spawnService, stopService } from '../../../core/demo/service-processes.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';

export const passphrase = 'a passphrase of a benchmark';

export type Market = Awaited<ReturnType<typeof startMarket>>;
export type Member = Awaited<ReturnType<Market['admit']>>;

/** Starts a network in `folder`. `stop` deletes the folder. */
export async function startMarket(folder: string) {
  const network = join(folder, 'network');
  const running = [] as ChildProcess[];
  const { services } = await createStoryNetwork(folder, passphrase);
  const start = ({ kind, homes }: (typeof services)[number]) => {
    const service = spawnService(kind, homes, passphrase);
    running.push(service);
    return ready(service, kind, homes.length);
  };
  await Promise.all(services.filter(({ kind }) => kind === 'validator').map(start));
  await Promise.all(services.filter(({ kind }) => kind !== 'validator').map(start));
  let members = 0;
  return {
    /** Adds a member. The home has the real passphrase hash, so each command pays for unlocking. */
    async admit() {
      const home = join(folder, `member-${++members}`);
      const cli = (...args: string[]) => responseOf([...args, '--home', home]);
      const { applicationId } = await cli('join', '--network', join(network, 'network.json'), '--name', 'Ada');
      await responseOf(['member', 'approve', applicationId, '--network-home', network]);
      const { pseudonyms } = await cli('identity', 'enrol', '--count', '1');
      await responseOf(['network', 'fund', pseudonyms[0].address, '20', '--home', network]);
      return { home, cli };
    },
    async stop(): Promise<void> {
      await Promise.all(running.map(stopService));
      rmSync(folder, { recursive: true });
    },
  };
}

async function responseOf(args: readonly string[]) {
  const { code, output, errors } = await vouchsafe([...args, '--json'], { passphrase, msMax: 3_600_000, fromSource: true });
  assert.equal(code, 0, `${args.join(' ')}: ${errors}`);
  return JSON.parse(output);
}
