/**
 * A network whose proofs are cheap. It has the verifying keys of test/contracts/trapdoor-proofs.ts, so the contracts verify each proof
 * at full cost, and making one takes milliseconds. Everything else is the product's own code.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ready, spawnService, stopService } from '../../../core/demo/service-processes.ts';
import type { Participant, ParticipantConfig } from '../../../core/services/member/home/participant.ts';
import { createParticipant, openParticipant } from '../../../core/services/member/home/participant-home.ts';
import { networkFolders } from '../../../core/services/network/folders.ts';
import { asOperator } from '../../../core/services/operator/as-operator.ts';
import { proveByTrapdoor } from '../trapdoor.ts';
import { COIN, chainPort, lock, PSEUDONYMS, shape } from './settings.ts';

export const foldersOf = (folder: string) => networkFolders(join(folder, 'network'), shape);
export const placeOf = (folder: string, name: string): ParticipantConfig => ({
  home: join(folder, name),
  lock,
  artifactFolder: foldersOf(folder).artifacts,
});

/** Runs `work` while the ledger in `folder` runs. */
export function withLedger<Result>(folder: string, scheme: 'http' | 'https', work: () => Promise<Result>): Promise<Result> {
  const program = join(import.meta.dirname, 'ledger-process.ts');
  const ledger = spawn(process.execPath, [program, folder, String(chainPort), scheme], { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  return whileRunning(ledger, 1, work);
}

/** Runs `work` while the PKG and the storage nodes run. Creates the network first if there is none. Needs the ledger. */
export async function withServices<Result>(folder: string, work: () => Promise<Result>): Promise<Result> {
  const { networkFile, pkg, proxies } = foldersOf(folder);
  if (!existsSync(networkFile)) execFileSync(process.execPath, [join(import.meta.dirname, 'create-network.ts'), folder]);
  const start = (kind: string, home: string) => spawnService(kind, [home], lock.passphrase);
  const withProxies = ([home, ...rest]: readonly string[]): Promise<Result> =>
    home === undefined ? work() : whileRunning(start('proxy', home), 1, () => withProxies(rest));
  return whileRunning(start('pkg', pkg), 1, () => withProxies(proxies));
}

async function whileRunning<Result>(child: ChildProcess, parts: number, work: () => Promise<Result>): Promise<Result> {
  try {
    await ready(child, 'service', parts);
    return await work();
  } finally {
    await stopService(child);
  }
}

/** Opens a member's home, with a prover that uses the trapdoor. The first call joins, funds and enrols the member. */
export async function openMember(folder: string, name: string, roles: number): Promise<Participant> {
  const place = placeOf(folder, name);
  const networkFile = readFileSync(foldersOf(folder).networkFile, 'utf8');
  const isNew = !existsSync(place.home);
  const person = isNew ? (await createParticipant({ ...place, networkFile })).participant : await openParticipant(place);
  person.prover.prove = proveByTrapdoor;
  if (!isNew) return person;
  const { applicationId } = await person.membership.apply({ name, contact: name, roles });
  await asOperator({ networkHome: join(folder, 'network'), lock }, async (operator) => {
    await operator.decide(applicationId, 'approve', '');
    for (let index = 0; index < PSEUDONYMS; index++) await operator.fund(person.keysOf(index).account.address, 200n * COIN);
  });
  await person.membership.enrol(PSEUDONYMS);
  return person;
}
