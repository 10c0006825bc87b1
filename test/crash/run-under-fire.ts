/** Kills `vouchsafe run` while it builds its index of the chain. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { begin, vouchsafe } from '../kit/commands/command-line.ts';
import { handlesSignals } from '../kit/runner/platform.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

/** `run` reads the chain of a crash test within this time after it is ready. */
const indexingMsMax = 400;

/** Returns the violations. After each kill, the owner's home must list the same offers as before, with and without `run`. */
export async function crashRunCommand(home: string, passphrase: string, kills: number, seed: string): Promise<string[]> {
  const random = seededRandom(`crash run ${seed}`);
  const violations: string[] = [];
  const listed = async () => JSON.stringify(await vouchsafe(['offer', 'list', '--home', home, '--json'], { passphrase }));
  const expected = await listed();
  const compare = async (when: string) => {
    const found = await listed();
    if (found !== expected) violations.push(`${when}, the owner's offers are ${found}, and not ${expected}`);
  };
  const start = async () => {
    const service = begin(['run', '--home', home], { passphrase });
    await service.says('ready: ');
    return service;
  };
  for (let kill = 1; kill <= kills; kill++) {
    for (const name of await readdir(home)) if (name.startsWith('chain-index.')) await rm(join(home, name));
    const service = await start();
    await delay(((random.bytes(1)[0] as number) / 256) * indexingMsMax);
    await service.end('SIGKILL');
    await compare(`after kill ${kill} of \`run\``);
  }
  const service = await start();
  await compare('through `run`').finally(() => service.end('SIGTERM'));
  if (handlesSignals && service.exitCode() !== 0) violations.push(`\`run\` did not stop cleanly: ${service.transcript()}`);
  return violations;
}
