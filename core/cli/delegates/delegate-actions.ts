/**
 * Implements `vouchsafe delegate ...`. A *delegate* is a separate home for an unattended computer, such as a gateway beside a machine.
 * It trades under one of the member's pseudonyms (accounts on the chain), but lacks the member's recovery phrase, which limits the damage
 * of a theft. The member's home funds it with a *working balance*, and can revoke it.
 */
import { basename, resolve } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import { type DocumentLock, requireAcceptablePassphrase } from '../../crypto/sealed-document.ts';
import { type DelegateView, delegateName } from '../../features/delegates/operations/delegates.ts';
import { readNewPassphrase } from '../../platform/home/passphrase-input.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { createGateway } from '../../program/member/gateway.ts';
import { type HomeOptions, lockOf, secretFrom, withDocuments, withMember } from '../homes/unlock.ts';
import { addressArgument, argumentInvalid, parseCoins } from '../input/arguments.ts';
import { ownPseudonym } from '../member/person-actions.ts';
import { addEntries, addResult, formatSeconds, print, printFields, printMessage } from '../output/output.ts';

interface CreateOptions extends HomeOptions {
  readonly coins: string;
  readonly name?: string;
  readonly pseudonym?: string;
  readonly payout?: string;
  readonly delegatePassphraseFd?: string;
  readonly delegatePassphraseFile?: string;
}

const isLive = ({ state }: DelegateView) => state === 'starting' || state === 'working';

export async function create(folder: string, options: CreateOptions): Promise<void> {
  const home = resolve(folder);
  const name = options.name ?? basename(home);
  if (!delegateName.safeParse(name).success)
    throw argumentInvalid('--name takes up to 80 characters without a slash, and neither a number nor an address');
  const workingBalance = String(parseCoins(options.coins, '--coins'));
  const payout = options.payout === undefined ? undefined : addressArgument(options.payout);
  const lock = await delegateLock(options);
  const call: Call = (operation, request) => withMember(options, (open) => open(operation, request));
  const pseudonymIndex = options.pseudonym === undefined ? undefined : ownPseudonym(await call('identity.stored', {}), options.pseudonym);
  const started = await createGateway(
    { call, home: options.home, withDocuments: (work) => withDocuments(options, work) },
    { name, workingBalance, pseudonymIndex, payout },
    { home, lock },
  );
  addResult('delegate create', { home });
  show(started);
  printMessage(
    `Move ${folder} to the computer that will use it, and run \`vouchsafe service install\` for it there. Keep no second copy running.`,
  );
}

/**
 * Reads the passphrase for the delegate's home.
 * It must differ from the member's own, because an unattended computer keeps its passphrase in a file.
 */
async function delegateLock(options: CreateOptions): Promise<DocumentLock> {
  const own = await lockOf(options);
  const file = options.delegatePassphraseFile;
  const fd = file === undefined ? (options.delegatePassphraseFd ?? options.passphraseFd) : undefined;
  const from = secretFrom(fd, '--delegate-passphrase-fd', 'Passphrase for the delegate: ', file);
  const passphrase = await readNewPassphrase(from).catch((error: unknown) => {
    if (!isAppError(error, 'PASSPHRASE_EMPTY')) throw error;
    throw argumentInvalid(
      'the delegate needs a passphrase of its own, in --delegate-passphrase-file, --delegate-passphrase-fd or the second line of --passphrase-fd',
    );
  });
  requireAcceptablePassphrase(passphrase);
  if ('passphrase' in own && own.passphrase.normalize('NFKC') === passphrase.normalize('NFKC'))
    throw argumentInvalid("the delegate's passphrase must differ from yours, because a thief of its computer may find it");
  return { passphrase };
}

export async function list(options: HomeOptions): Promise<void> {
  showAll(await withMember(options, (call) => call('delegate.list', {})));
}

export async function deliveries(which: string, options: HomeOptions): Promise<void> {
  const latest = await withMember(options, async (call) => call('delegate.deliveries', { number: await findDelegateNumber(call, which) }));
  addEntries('delegate deliveries', latest);
  if (latest.length === 0) print('This delegate has no deliveries yet.');
  for (const { atSeconds, side, partner } of latest) print(`${formatSeconds(atSeconds)}  ${side === 'owner' ? 'to' : 'from'} ${partner}`);
  printMessage(
    'An invited machine usually appears here only every few weeks. To see its hours, run `vouchsafe fleet supplied list` on the gateway.',
  );
}

export async function renew(options: HomeOptions): Promise<void> {
  showAll(await withMember(options, (call) => call('delegate.renew', {})));
}

export async function change(which: string, options: HomeOptions & { readonly coins: string }): Promise<void> {
  const workingBalance = String(parseCoins(options.coins, '--coins'));
  show(
    await withMember(options, async (call) => call('delegate.change', { number: await findDelegateNumber(call, which), workingBalance })),
  );
}

export async function end(which: string, options: HomeOptions): Promise<void> {
  const ended = await withMember(options, async (call) => call('delegate.end', { number: await findDelegateNumber(call, which) }));
  show(ended);
  if (ended.state === 'ending')
    printMessage('Some of its trades are still running. Repeat this command later to collect their coins, or keep `vouchsafe run` going.');
}

/** Finds a delegate by number, name or address. If several have the name, prefers the active one, and otherwise the newest. */
export async function findDelegateNumber(call: Call, which: string): Promise<number> {
  if (/^\d{1,9}$/.test(which)) return Number(which);
  const named = (await call('delegate.list', {})).filter(({ name, address }) => name === which || address === which.toLowerCase());
  const found = named.find(isLive) ?? named.at(-1);
  if (found === undefined) throw argumentInvalid(`this home has no delegate ${which}; \`vouchsafe delegate list\` shows the names`);
  return found.number;
}

function show(view: DelegateView): void {
  addResult('delegate change', view);
  printDelegate(view);
}

function showAll(views: readonly DelegateView[]): void {
  addEntries('delegate list', views);
  if (views.length === 0) print('This home has no delegates.');
  for (const [position, view] of views.entries()) {
    if (position > 0) print('');
    printDelegate(view);
  }
}

function printDelegate(view: DelegateView): void {
  const { number, name, state, address, payout, expires, obstacle } = view;
  const balance = view.balance === null ? 'not known while offline' : `${roundedCoins(view.balance)} coins`;
  printFields({
    // Print "enrolled" rather than "working", because this home cannot see whether the delegate's computer is running.
    delegate: `${number}  ${name}  ${state === 'working' ? 'enrolled' : state}`,
    'last trade': view.lastTradeSeconds === null ? 'none yet' : formatSeconds(view.lastTradeSeconds),
    pseudonym: address,
    balance: `${balance} (working balance ${roundedCoins(view.workingBalance)})`,
    'top-ups': `${roundedCoins(view.toppedUp)} coins sent, at most ${roundedCoins(view.topUpsLeft)} more without asking you`,
    earned: `${roundedCoins(view.earned)} coins (sales: ${view.sales})`,
    spent: `${roundedCoins(view.spent)} coins (purchases: ${view.purchases})`,
    'pays out to': payout,
    ...(expires !== null && { expires: formatSeconds(expires) }),
  });
  if (obstacle !== null) print(english(obstacle.what), english(obstacle.remedy));
}
