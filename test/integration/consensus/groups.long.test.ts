/** A fifth group joins and the first one leaves, on real validators. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import type { MembershipOrder } from '../../../core/ledger/system-transactions.ts';
import { orderFor, type ValidatorChange } from '../../../core/ledger/validator-changes.ts';
import type { ListedValidator, ValidatorList } from '../../../core/ledger/validators.ts';
import { requireStepReady } from '../../../core/network/authority/validator-orders.ts';
import { validatorSteps } from '../../../core/network/rules/nodes/validator-steps.ts';
import { chainAt, createValidator } from '../../../core/network/validator/creation.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { admit, type CliMember, draft, jsonCli, sell } from '../../kit/commands/cli-member.ts';
import type { Run } from '../../kit/commands/command-line.ts';
import { createStoryNetwork, freePortsInARow, storyShape } from '../../kit/networks/story-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const passphrase = 'a passphrase of a test';
const lock = { passphrase, cost: cheapCost };
const current: Run = { passphrase };
const patient = { timeout: 120_000 };

const folder = mkdtempSync(join(tmpdir(), 'groups-'));
const home = join(folder, 'network');
const { network } = await createStoryNetwork(folder, passphrase);
const context = { followed: { network }, provider: providerOf(network), random: systemRandom };
const { validators, pkg, proxies } = networkFolders(home, storyShape);
const [first, second, third] = validators as [string[], string[], string[]];
const newHomes = [1, 2, 3].map((number) => join(folder, `new-${number}`));
const fifth: ListedValidator[] = [];
const running = new Map<string, { stop(): Promise<unknown> }>();
const failures: unknown[] = [];
let four: ValidatorList;
let rita: CliMember;

async function start(homes: readonly string[]): Promise<void> {
  const onFailure = (error: unknown) => failures.push(error);
  for (const home of homes) running.set(home, await startService(home, lock, () => undefined, onFailure));
}

async function stop(homes: readonly string[]): Promise<void> {
  for (const home of homes) {
    await running.get(home)?.stop();
    running.delete(home);
  }
}

async function change(what: ValidatorChange) {
  const operator = await openNetworkOperator(home, network, lock);
  return operator.changeValidators(what).finally(() => operator.close());
}

function firstStep(): MembershipOrder {
  const [next] = validatorSteps(four, four.with(0, fifth)) as [ValidatorList];
  return orderFor(network.chain.genesisHash as Hex, { number: 0, validators: four }, next);
}

beforeAll(async () => {
  await start([...validators.flat(), pkg, ...proxies]);
  const chain = await chainAt(home);
  four = chain.genesis.validators;
  let port = await freePortsInARow(newHomes.length);
  for (const home of newHomes) fifth.push(await createValidator({ home, lock, ...chain, host: '127.0.0.1', port: port++, rpcPort: 0 }));
  rita = await admit(home, current, 'Rita', current);
});

afterAll(async () => {
  context.provider.destroy();
  await stop([...running.keys()].reverse());
  rmSync(folder, { recursive: true, force: true });
  expect(failures).toEqual([]);
});

test('neither a group nor a single step is accepted while its new validator is off', async () => {
  await start(newHomes.slice(1));
  const silence = `127.0.0.1:${fifth[0]?.port} does not answer`;
  await expect(change({ kind: 'add-group', validators: fifth })).rejects.toThrow(silence);
  await expect(requireStepReady(context, firstStep())).rejects.toThrow(silence);
  await start(newHomes.slice(0, 1));
});

test('a single step needs a quorum of the next list, but not all of it', async () => {
  const order = firstStep();
  await stop([...second, ...third]);
  await expect(requireStepReady(context, order)).rejects.toThrow('does not answer');
  await start(second);
  await requireStepReady(context, order);
  await start(third);
});

test('members can trade while the quorum needs the fifth group', async () => {
  await expect.poll(() => change({ kind: 'add-group', validators: fifth }), patient).toMatchObject({ validators: [...four, fifth] });
  await stop(first);
  const otto = await admit(home, current, 'Otto', current);
  await sell(rita, otto, await draft(rita));
  expect(await jsonCli(current)('network', 'validators', 'list', '--home', home)).toHaveLength(15);
});

test('only the dead group can be removed, and then another one may fail', async () => {
  await expect(change({ kind: 'remove-group', group: 1 })).rejects.toThrow('does not answer');
  expect((await change({ kind: 'remove-group', group: 0 })).validators).toEqual([...four.slice(1), fifth]);
  await expect(change({ kind: 'remove-group', group: 0 })).rejects.toThrow('4 to 64 groups');
  await stop(second);
  await rita.cli('identity', 'enrol', '--count', '1');
  await rita.cli('status');
});

test('`verify` follows both group changes', async () => {
  const source = ['--genesis', join(home, 'genesis.json'), '--node', network.chain.rpcUrls.at(-1) as string];
  const verify = (height: number) => ['verify', '--block', String(height), ...source];
  const newest = await context.provider.getBlockNumber();
  expect(await jsonCli({})(...verify(newest))).toMatchObject({ epoch: 2, final: true });
});
