/**
 * Lets an operator tell the recovering validators in a folder to go on without a company that is gone for good
 * (docs/spec/recovery.md, "A validator that waits"). The app and `vouchsafe node stop-waiting` both use this module.
 * The decision is a file in the validator's home, so no remote caller can make it. The file's name has the random id of one recovery, so
 * the decision cannot apply to a later one.
 */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Sentence } from '../../base/sentence.ts';
import type { Runtime } from '../../consensus/runtime.ts';
import { companiesOf } from '../../ledger/vote-blockers.ts';
import { homesWith } from '../../platform/hosting/inner-homes.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { ifWritable, writing } from '../../platform/system/atomic-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { intactJsonIn, putJson, textIn } from '../company/files.ts';

const recordFile = 'recovering.json';
const recordSchema = z.object({ id: z.uuid(), awaited: z.array(z.object({ key: z.string(), group: z.int() })) });
const decisionIn = (home: string, id: string) => join(home, `stop-waiting-${id}`);

/** A running validator looks for a decision once a second. */
const ANSWER_MS = 15_000;

/** The validator's side. `check` publishes a running recovery in the home, and applies the operator's decision. */
export function watchRecovery(home: string, runtime: Runtime) {
  let { machine } = runtime;
  let id = randomUUID();
  // A crash may have left a record.
  let mayBePublished = true;
  const withdraw = async (): Promise<void> => {
    if (mayBePublished) await ifWritable(() => rm(join(home, recordFile), { force: true }));
    mayBePublished = false;
  };
  const check = async (): Promise<void> => {
    if (runtime.muteReason !== 'recovering') return withdraw();
    // Each epoch has its own state machine, which begins a new recovery.
    if (runtime.machine !== machine) id = randomUUID();
    machine = runtime.machine;
    const { committee, awaitedPeers } = runtime;
    const awaited = awaitedPeers.map((key) => ({ key, group: committee.groupOf(committee.memberWith(key) as number) }));
    if (existsSync(decisionIn(home, id))) {
      runtime.stopWaiting();
      await ifWritable(() => rm(decisionIn(home, id), { force: true }));
    }
    mayBePublished = true;
    await ifWritable(() => putJson(join(home, recordFile), { id, awaited }));
  };
  return { check, withdraw };
}

async function recordsIn(folders: readonly string[]) {
  const records = [];
  for (const folder of folders)
    for (const home of await homesWith(folder, recordFile)) {
      const record = await intactJsonIn(join(home, recordFile), recordSchema);
      if (record !== undefined) records.push({ home, ...record });
    }
  return records;
}

/** Returns the ids of the recoveries in one network's folders, and the companies that they wait for, if any. */
export async function recoveriesIn(folders: readonly [string, ...string[]]): Promise<{ ids: string[]; companies: Sentence | null }> {
  const records = await recordsIn(folders);
  const awaited = records.flatMap((record) => record.awaited);
  const networkFile = awaited.length === 0 ? undefined : await textIn(join(folders[0], 'network.json'));
  const nodes = networkFile === undefined ? undefined : readNetworkFile(networkFile).network.nodes;
  return { ids: records.map(({ id }) => id), companies: companiesOf(awaited, nodes ?? []) };
}

/**
 * Ends the wait of the recoveries with these ids, and returns how many validators have received the decision.
 * @throws AppError `VALIDATOR_NOT_WAITING`, `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function stopWaiting(folders: readonly string[], ids: readonly string[]): Promise<number> {
  const decisions = (await recordsIn(folders)).filter(({ id }) => ids.includes(id)).map(({ home, id }) => decisionIn(home, id));
  try {
    for (const decision of decisions) await putJson(decision, {});
    await poll(async () => (decisions.some(existsSync) ? undefined : true), {
      everyMs: 100,
      forMs: ANSWER_MS,
      awaited: 'the validators to receive the decision',
    });
    const received = decisions.filter((decision) => !existsSync(decision)).length;
    if (received > 0) return received;
  } finally {
    for (const decision of decisions) await writing(decision, () => rm(decision, { force: true }));
  }
  throw new AppError('VALIDATOR_NOT_WAITING', {
    what: 'No validator has received your decision. The validators have stopped, restarted or finished their recovery.',
    consequence: 'Nothing was changed.',
    remedy: 'Check that the validators run. If they still wait, decide again.',
  });
}
