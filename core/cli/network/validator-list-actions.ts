/** Implements `vouchsafe network members ...`. */
import { systemClock } from '../../adapters/system/system-clock.ts';
import { clockComplaint } from '../../ledger/block-time.ts';
import type { LedgerEpoch } from '../../ledger/system-transactions.ts';
import { type ListedValidator, listedValidatorSchema } from '../../ledger/validators.ts';
import { asOperator } from '../../services/operator/as-operator.ts';
import type { MemberState } from '../../services/operator/inspection/validators.ts';
import type { ValidatorChange } from '../../services/operator/operator.ts';
import { argumentInvalid, hexArgument, jsonFile, wholeNumber } from '../arguments.ts';
import { addEntries, addResult, print, tell } from '../output.ts';
import { type HomeOptions, lockOf } from '../unlock.ts';

/** Shows the validators by group. */
export async function list(options: HomeOptions): Promise<void> {
  await asOperator({ networkHome: options.home, lock: await lockOf(options) }, async (operator) => {
    const { groups } = await operator.survey();
    printEpoch(await operator.validators(), new Map(groups.flat().map(({ key, state }) => [key, state])));
    const [newest] = await operator.blocks(null, 1);
    const complaint = newest === undefined ? null : clockComplaint({ timestampSeconds: newest.atSeconds }, systemClock);
    if (complaint !== null) tell(complaint);
  });
}

/** Adds a validator. */
export async function add(file: string, options: HomeOptions & { readonly group: string }): Promise<void> {
  const validator = await listedIn(file);
  const group = wholeNumber(options.group, '--group') - 1;
  await change(options, { kind: 'add', group, validator }, `${validator.key} is a member of group ${group + 1}`);
}

/** Removes a validator. */
export async function remove(text: string, options: HomeOptions): Promise<void> {
  const key = hexArgument(text, 32, 'the key of a validator');
  await change(options, { kind: 'remove', key }, `${key} was removed from the validators`);
}

/** Replaces a validator. */
export async function replace(text: string, file: string, options: HomeOptions): Promise<void> {
  const key = hexArgument(text, 32, 'the key of a validator');
  const by = await listedIn(file);
  await change(options, { kind: 'replace', key, by }, `${by.key} took the place of ${key}`);
}

async function change(options: HomeOptions, what: ValidatorChange, done: string): Promise<void> {
  await asOperator({ networkHome: options.home, lock: await lockOf(options) }, async (operator) => {
    const epoch = await operator.changeValidators(what);
    addResult({ epoch: epoch.number, sinceBlock: epoch.startHeight });
    print(`${done}. The change is final: epoch ${epoch.number} began after block ${epoch.startHeight}.`);
  });
}

async function listedIn(file: string): Promise<ListedValidator> {
  const parsed = listedValidatorSchema.safeParse(await jsonFile(file, 'the file of a validator'));
  if (parsed.success) return parsed.data;
  throw argumentInvalid(`the file ${file} is not the validator.json that \`vouchsafe validator init\` wrote`);
}

/** Labels for validators that are not taking part in the consensus. The command `network members list` prints these labels. */
const absences: Readonly<Partial<Record<MemberState, string>>> = {
  behind: 'is still catching up',
  alone: 'NOT CONNECTED to the other validators',
  mute: 'does not vote',
  unreachable: 'NOT CONNECTED',
};

function printEpoch({ number, startHeight, validators }: LedgerEpoch, states: ReadonlyMap<string, MemberState>): void {
  print(`epoch ${number}, since block ${startHeight}`);
  for (const [group, listed] of validators.entries())
    for (const { key, host, port } of listed) {
      const state = states.get(key) ?? 'unreachable';
      addEntries([{ key, group: group + 1, host, port, state, epoch: number, sinceBlock: startHeight }]);
      const absence = absences[state];
      print(`group ${group + 1}  ${key}  ${host} port ${port}${absence === undefined ? '' : `  ${absence}`}`);
    }
}
