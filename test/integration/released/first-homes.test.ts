/**
 * Opens what the first release, 6e627a0, made: a network with its own validators, the homes of Ada and Carl, and their backups.
 * `network start` upgrades the network. upgrade.test.ts winds up open trades of version 1, and sells its data on the new market.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ReleasedHomes, startReleasedHomes } from '../../kit/released/released-homes.ts';

interface Contents {
  /** The offer that Carl has paid. */
  readonly paid: string;
  /** The lines that the released commands printed, without hints. That release had no `--json`. */
  readonly commands: readonly { readonly home: string; readonly command: string; readonly shown: readonly string[] }[];
}

let homes: ReleasedHomes<Contents>;

async function expectShown(member: string, home = member, wanted = /./): Promise<void> {
  for (const { command, shown } of homes.contents.commands.filter((entry) => entry.home === member && wanted.test(entry.command))) {
    const output = await homes.run(home, ...command.split(' '));
    // That release called a buyer "consumer".
    for (const line of shown) expect(output, command).toContain(line.replace(/^(roles +)consumer$/, '$1buyer'));
  }
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-6e627a0.tar.zst');
});
afterAll(() => homes.end());

test('after the upgrade, the commands show the same datasets, balances, purchases and events', async () => {
  await Promise.all([expectShown('ada'), expectShown('carl')]);
});

test('the backups restore, and the purchased file equals the file that was sold', async () => {
  const [ada = '', carl = ''] = await Promise.all(['ada', 'carl'].map(homes.restore));
  await expectShown('ada', ada, /^dataset/);
  for (const home of ['carl', carl]) {
    await homes.run(home, 'purchase', 'save', homes.contents.paid, homes.at(`${home}.csv`));
    expect(readFileSync(homes.at(`${home}.csv`), 'utf8')).toBe(readFileSync(homes.at('readings.csv'), 'utf8'));
  }
});
