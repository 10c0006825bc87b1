/**
 * Runs the networks that released programs made, from their archives in test/vectors (CONTRIBUTING.md#released-versions).
 * Offers and pseudonyms expire, so the test's process and its children continue from the time of archiving.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { restoreBackup } from '../../core/services/backup/backup.ts';
import { unpack } from './archive.ts';
import { cheapCost, makeOpeningCheap } from './cheap-passphrase.ts';
import { serve, vouchsafe } from './command-line.ts';
import { setClock } from './shifted-clock.ts';
import { storyServices } from './story-network.ts';

/** The passphrase of every archived home, and of the app's data folder. */
export const passphrase = 'released-fixture-passphrase';
const backupPassphrase = 'backup-passphrase-of-fixture';

/** Unpacks an archive and starts its network. The ports are fixed, because the homes contain them. */
export async function startReleasedHomes<Contents>(archive: Parameters<typeof unpack>[0]) {
  const folder = mkdtempSync(join(tmpdir(), 'released-homes-'));
  const at = (...names: string[]) => join(folder, ...names);
  const contents = await unpack<Contents & { readonly archivedAt: string }>(archive, folder);
  setClock(Date.parse(contents.archivedAt));
  const [network] = await Promise.all([
    serve(['network', 'start', '--home', at('net')], storyServices, { passphrase }),
    ...['ada', 'carl'].map((member) => makeOpeningCheap(at(member), passphrase)),
  ]);

  /** Runs a command that must succeed in the home `member`, and returns its output. */
  async function run(member: string, ...words: string[]): Promise<string> {
    const { code, output, errors } = await vouchsafe([...words, '--home', at(member)], { passphrase });
    expect(code, `${words.join(' ')}: ${errors}`).toBe(0);
    return output;
  }

  return {
    at,
    contents,
    run,
    /** Like `run`, but returns the parsed output of `--json`. */
    json: async (member: string, ...words: string[]) => JSON.parse(await run(member, ...words, '--json')),
    /** Restores the archived backup of `member`, and returns the name of the new home. */
    async restore(member: string): Promise<string> {
      await restoreBackup(at(`${member}.backup`), backupPassphrase, at(`restored-${member}`), { passphrase, cost: cheapCost });
      return `restored-${member}`;
    },
    async end(): Promise<void> {
      await network.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export type ReleasedHomes<Contents> = Awaited<ReturnType<typeof startReleasedHomes<Contents>>>;
