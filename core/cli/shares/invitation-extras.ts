/**
 * `vouchsafe share add` and `share save` write an invitation file for the partner who is to receive an owner's data.
 * This module adds two optional extras to that file: the sender's name, and an *admission*.
 * An admission is the network operator's advance approval, with which a partner who is not yet a member can join at once.
 * `fleet invite` and `fleet withdraw` use `withNode` too, for the admissions of a maker's customers.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import { verbatim } from '../../base/sentence.ts';
import { readJoiningFile } from '../../features/fleets/rules/joining-file.ts';
import { readPassphrase } from '../../platform/home/passphrase-input.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { type InvitationExtras, statedName } from '../../platform/rules/membership/admission.ts';
import { admissionIdOf, admissionKeyOf } from '../../platform/rules/membership/admission-proof.ts';
import { textFile } from '../../platform/system/text-file.ts';
import type { Operate } from '../../program/member/customer-files.ts';
import { type HomeOptions, lockOf, secretFrom } from '../homes/unlock.ts';
import { argumentInvalid, parseCoins, statedNameArgument } from '../input/arguments.ts';
import { canAsk } from '../input/questions.ts';
import { addResult, print } from '../output/output.ts';

type TextOption = 'sender' | 'admission' | 'coins' | 'networkHome' | 'networkPassphraseFd' | 'networkPassphraseFile';
export type ExtrasOptions = HomeOptions & Partial<Record<TextOption, string>>;

type Write<Saved> = (extras: InvitationExtras) => Promise<Saved>;

/**
 * Checks the options, and returns a function that writes an invitation with the extras.
 * Its argument `partner` only labels the admission in the operator's list.
 */
export async function parseExtras(options: ExtrasOptions) {
  if (options.coins !== undefined && options.networkHome === undefined) throw argumentInvalid('--coins goes with --network-home');
  const startingCoins = String(parseCoins(options.coins ?? '0', '--coins'));
  const sender = options.sender ? statedNameArgument(options.sender, '--sender') : undefined;
  const given = options.admission === undefined ? {} : await readAdmission(options.admission);
  return async <Saved>(call: Call, partner: string, write: Write<Saved>): Promise<Saved> => {
    const from = options.sender === undefined ? statedName.safeParse((await call('identity.stored', {})).realName).data : sender;
    const writeAndReport: Write<Saved> = async (extras) => {
      const saved = await write({ ...extras, from });
      report({ ...extras, from });
      return saved;
    };
    return withNode(options, async (operate) => {
      if (operate === null) return writeAndReport(given);
      const { admission, issued } = await operate('ownNetwork.admit', { invitee: statedNameArgument(partner, '--with'), startingCoins });
      return writeAndReport({ admission }).catch(async (error: unknown) => {
        await operate('ownNetwork.withdrawAdmission', { admissionId: issued.admissionId });
        throw error;
      });
    });
  };
}

/** Runs `work` as the operator of the node in `--network-home`. Without that option, `work` gets null. */
export async function withNode<Result>(options: ExtrasOptions, work: (operate: Operate | null) => Promise<Result>) {
  const { networkHome } = options;
  if (networkHome === undefined) return work(null);
  const { withOperator } = await import('../network/with-operator.ts');
  return withOperator({ home: networkHome, lock: await networkLock(options, networkHome) }, work);
}

async function readAdmission(path: string): Promise<InvitationExtras> {
  const { admission, invitee } = readJoiningFile(await textFile(path, verbatim('the file for --admission')));
  if (admission === undefined)
    throw argumentInvalid(`the file ${path} is not an invitation to join the network; the operator makes one with: vouchsafe node invite`);
  if (admission.expiresAtMs <= Date.now()) throw argumentInvalid(`the invitation ${path} has expired; ask the operator for a new one`);
  return { admission, invitee };
}

/** Returns the passphrase of the node's folder. One person often runs the node and the home, so the home's passphrase is tried first. */
async function networkLock(options: ExtrasOptions, networkHome: string) {
  const { networkPassphraseFd: fd, networkPassphraseFile: file } = options;
  const read = async () => ({
    passphrase: await readPassphrase(secretFrom(fd, '--network-passphrase-fd', "The node's passphrase: ", file)),
  });
  if ((fd ?? file) !== undefined) return read();
  const lock = await lockOf(options);
  try {
    await (await import('../../network/company/operator-keys.ts')).readOperatorKeys(networkHome, lock);
    return lock;
  } catch (cause) {
    if (!isAppError(cause, 'SEALED_WRONG_PASSPHRASE')) throw cause;
    if (canAsk()) return read();
    throw new AppError(
      cause.code,
      {
        what: `The node in ${networkHome} has another passphrase than your home.`,
        consequence: 'No invitation was written.',
        remedy: 'Add --network-passphrase-file or --network-passphrase-fd.',
      },
      { cause },
    );
  }
}

function report({ from, admission }: InvitationExtras): void {
  const admissionId = admission === undefined ? null : admissionIdOf(admissionKeyOf(admission));
  addResult('share save', { sender: from ?? null, admissionId });
  if (from !== undefined) print(`The invitation names you as ${JSON.stringify(from)}. --sender gives another name, or "" for none.`);
  if (admissionId !== null)
    print(`A partner who is new to the network can also join with this file, once. The operator sees that invitation as ${admissionId}.`);
}
