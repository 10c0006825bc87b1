/**
 * Implements `vouchsafe network validators list|add|remove|replace`. *Validators* are the servers that vote on the chain's blocks, and are
 * organized in groups. Each change of the validators begins a new *epoch*.
 * It should be followed by a new *checkpoint*, the block from which members verify the chain.
 */
import { isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { ValidatorChange } from '../../ledger/validator-changes.ts';
import { type ListedValidator, listedValidatorSchema } from '../../ledger/validators.ts';
import type { MemberState } from '../../platform/network-file/validator-survey.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, hexArgument, jsonFile, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, warn } from '../output/output.ts';
import { withOperator } from './with-operator.ts';

type SingleChange = Extract<ValidatorChange, { kind: 'add' | 'remove' | 'replace' }>;

export async function list(options: HomeOptions): Promise<void> {
  const [{ epoch, sinceBlock, validators, clockWarning }, { state, summary }] = await withOperator(options, (call) =>
    Promise.all([call('ownNetwork.epoch', {}), call('ownNetwork.checkpoint', {})]),
  );
  const entries = validators.map((validator) => ({ ...validator, epoch, sinceBlock }));
  addEntries('network validators list', entries);
  print(`epoch ${epoch}, since block ${sinceBlock}`);
  for (const { key, group, host, port, state } of validators)
    print(`group ${group}  ${key}  ${host} port ${port}  ${absences[state] ?? ''}`.trimEnd());
  if (clockWarning !== null) printMessage(clockWarning);
  if (state !== 'current') printMessage(`${english(summary)} See the steps with: ${command('network checkpoint', options.home)}`);
}

export async function add(file: string, options: HomeOptions & { readonly group: string }): Promise<void> {
  const validator = await readValidatorFile(file);
  const group = wholeNumber(options.group, '--group') - 1;
  await change(options, { kind: 'add', group, validator }, `${validator.key} is a member of group ${group + 1}`);
}

export async function remove(text: string, options: HomeOptions): Promise<void> {
  const key = hexArgument(text, 32, 'the key of a validator');
  await change(options, { kind: 'remove', key }, `${key} was removed from the validators`);
}

export async function replace(text: string, file: string, options: HomeOptions): Promise<void> {
  const key = hexArgument(text, 32, 'the key of a validator');
  const by = await readValidatorFile(file);
  await change(options, { kind: 'replace', key, by }, `${by.key} took the place of ${key}`);
}

async function change(options: HomeOptions, what: SingleChange, done: string): Promise<void> {
  const publishing = command('network checkpoint --publish', options.home);
  const changing = withOperator(options, (call) => call('ownNetwork.changeValidators', { change: what }));
  const { epoch, blockNumber, checkpointError } = await changing.catch((error: unknown) => {
    if (isAppError(error, 'AUTHORITIES_WAITING')) printMessage(`Once the change is approved, run: ${publishing}`);
    throw error;
  });
  addResult('network validators add', { epoch, sinceBlock: blockNumber });
  print(`${done}. The change is final: epoch ${epoch} began after block ${blockNumber}.`);
  if (checkpointError !== null) warn(`The next checkpoint was not published. ${english(checkpointError.what)} Run: ${publishing}`);
}

async function readValidatorFile(file: string): Promise<ListedValidator> {
  const parsed = listedValidatorSchema.safeParse(await jsonFile(file, 'the file of a validator'));
  if (parsed.success) return parsed.data;
  throw argumentInvalid(`the file ${file} is not the validator.json that \`vouchsafe validator init\` wrote`);
}

/** Labels for validators that are not taking part in the consensus. The command `network validators list` prints these labels. */
const absences: Readonly<Partial<Record<MemberState, string>>> = {
  behind: 'is still catching up',
  alone: 'NOT CONNECTED to the other validators',
  mute: 'does not vote',
  unreachable: 'NOT CONNECTED',
};
