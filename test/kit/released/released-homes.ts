/**
 * Runs the networks that released programs made, from their archives in test/vectors (docs/recipes.md#released-versions).
 * Offers and pseudonyms expire, so the test's process and its children continue from the time of archiving.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { circuitFolder } from '../../../circuits/build.ts';
import { releasedCircuits } from '../../../circuits/catalogue.ts';
import { fromHex, type Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { openDocument } from '../../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../../core/platform/home/argon2id.ts';
import { restoreBackup } from '../../../core/program/backup/backup.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { reportLimits } from '../../../core/proofs/quality-report/report.ts';
import { delegateHome, delegateKey } from '../../../electron/main/profiles/delegate-key.ts';
import { type Service, serve, vouchsafe } from '../commands/command-line.ts';
import { storyServices } from '../networks/story-network.ts';
import { startTestNode } from '../nodes/nodes.ts';
import { cheapCost, makeOpeningCheap } from '../runner/cheap-passphrase.ts';
import { setClock } from '../runner/shifted-clock.ts';
import { unpack } from './archive.ts';
import { type HomesArchive, lockPortsOf } from './released-ports.ts';

/** The passphrase of every archived home, and of the app's data folder. */
export const passphrase = 'released-fixture-passphrase';
const backupPassphrase = 'backup-passphrase-of-fixture';

/** What a released command printed with `--json`. */
export interface ShownCommand {
  readonly home: string;
  readonly command: readonly string[];
  readonly result: object;
}

/**
 * The archived networks have empty accounts, which get an allowance at some moment after the start. This takes it out of a balance in
 * coins or in wei. Two authorities can pay at the same moment.
 */
export function withoutAllowance(field: string, value: unknown): unknown {
  const isBalance = (field === 'coins' || field === 'balance') && typeof value === 'string';
  return isBalance ? value.replace(/\.0{9}[12]$/, '').replace(/^[12]0{8}$/, '0') : value;
}

/** Writes the circuits' programs into a network's folder of artifacts. The archives lack them, because they are large and frozen. */
export function addCircuitPrograms(artifactFolder: string): void {
  for (const circuit of releasedCircuits) {
    const wasm = readFileSync(join(circuitFolder(circuit), 'circuit.wasm'));
    writeFileSync(join(artifactFolder, createHash('sha256').update(wasm).digest('hex')), wasm);
  }
}

export function startOperator(folder: string): Promise<Service> {
  return serve(['network', 'start', '--home', join(folder, 'net')], storyServices, { passphrase });
}

/** Returns the function that starts the node in an archive's folder `server`. */
export function startNodeNamed(name: string): (folder: string) => Promise<Service> {
  return (folder) => {
    const home = join(folder, 'server');
    addCircuitPrograms(join(home, 'artifacts'));
    return startTestNode(folder, name, { home, lock: { passphrase } });
  };
}

/** Unpacks an archive and starts its network. The ports are fixed, because the homes contain them. */
export async function startReleasedHomes<Contents>(archive: HomesArchive, startNetwork = startOperator) {
  const unlockPorts = await lockPortsOf(archive);
  const folder = mkdtempSync(join(tmpdir(), 'released-homes-'));
  const at = (...names: string[]) => join(folder, ...names);
  const contents = await unpack<Contents & { readonly archivedAt: string }>(archive, folder);
  setClock(Date.parse(contents.archivedAt));
  // In newer archives, the members have other names, and their homes already have the cheap passphrase hash.
  const members = ['ada', 'carl'].filter((member) => existsSync(at(member)));
  const [network] = await Promise.all([startNetwork(folder), ...members.map((member) => makeOpeningCheap(at(member), passphrase))]);

  /** Runs a command that must succeed in the home `member`, and returns its output. */
  async function run(member: string, ...args: string[]): Promise<string> {
    const { code, output, errors } = await vouchsafe([...args, '--home', at(member)], { passphrase });
    expect(code, `${args.join(' ')}: ${errors}`).toBe(0);
    return output;
  }

  /** Like `run`, but returns the parsed output of `--json`, with balances that leave out an allowance. */
  const json = async (member: string, ...args: string[]) => JSON.parse(await run(member, ...args, '--json'), withoutAllowance);

  return {
    at,
    contents,
    run,
    json,
    /** The commands must give the same values. They may add fields. A quality report's `limits` describe today's tests, not the data. */
    async expectSameResults(commands: readonly ShownCommand[]): Promise<void> {
      for (const { home, command, result } of commands) {
        const expected = command[1] === 'quality' ? { ...result, limits: reportLimits.map(english) } : result;
        expect(await json(home, ...command), command.join(' ')).toMatchObject(expected);
      }
    },
    /** Keeps `vouchsafe run` running for `member` until the test ends. */
    async keepRunning(member: string): Promise<void> {
      const { stop } = await serve(['run', '--home', at(member)], 1, { passphrase });
      onTestFinished(stop);
    },
    /** Restores the archived backup of `member`, and returns the name of the new home. */
    async restore(member: string): Promise<string> {
      await restoreBackup(at(`${member}.backup`), backupPassphrase, at(`restored-${member}`), { passphrase, cost: cheapCost });
      return `restored-${member}`;
    },
    /** Opens the program of the app's profile or of its delegate, and starts its background work. */
    async openApp(part: 'profile' | 'delegate'): Promise<MemberProgram> {
      const { keychain, activeProfile } = JSON.parse(readFileSync(at('app', 'installation.json'), 'utf8')).state;
      const opened = await openDocument(systemSealing, 'sealing-key', { passphrase }, Buffer.from(keychain.sealed, 'base64'));
      const key = fromHex((opened as { key: Hex }).key);
      const home = at('app', 'profiles', activeProfile);
      const place =
        part === 'profile' ? { home, lock: { key } } : { home: delegateHome(home), lock: { key: delegateKey(key, activeProfile) } };
      const openHome = await unlockMemberHome({ ...place, artifactFolder: at('app', 'artifacts') });
      const program = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
      await program.begin();
      return program;
    },
    async end(): Promise<void> {
      await network.stop();
      unlockPorts();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export type ReleasedHomes<Contents> = Awaited<ReturnType<typeof startReleasedHomes<Contents>>>;
