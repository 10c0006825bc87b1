/**
 * Implements the commands that run a network's services: `vouchsafe validator` keeps the blockchain, `storage-node` (a *proxy*) stores
 * encrypted data, and `pkg` (the private key generator) enrols members and issues their keys. This file also implements the operator's
 * commands `member ...`, which decide on applications, and `judge`, which checks the data of a sale.
 */

import { join } from 'node:path';
import { formatCoins } from '../../base/coins.ts';
import { mixesScripts } from '../../base/company-name.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import type { ApplicationView } from '../../network/operations/operator-views.ts';
import { chainAt, createValidator } from '../../network/validator/creation.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { NEWCOMER_PSEUDONYMS_MAX, PSEUDONYMS_MAX } from '../../platform/rules/membership/pseudonym-limit.ts';
import { applicationUnknown } from '../../platform/rules/messages/pkg-messages.ts';
import { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import { type Running, startService } from '../../program/launch/service-home.ts';
import { isFailedTest, isFalseColumn, TESTS_WITHOUT_COLUMNS } from '../../trade/rules/failed-tests.ts';
import { type HomeOptions, lockOf, newLockOf } from '../homes/unlock.ts';
import {
  addressArgument,
  argumentInvalid,
  hexArgument,
  offerIdArgument,
  parseCoins,
  reasonArgument,
  wholeNumber,
} from '../input/arguments.ts';
import { roleArgument, roleLabel, rolesText } from '../input/role-names.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import {
  addEntries,
  addResult,
  alignedRows,
  formatSize,
  print,
  printEvent,
  printFields,
  printLog,
  printMessage,
  warn,
} from '../output/output.ts';
import { exitIfStartLingers, onStop } from '../stop-signals.ts';
import type { MetricsOptions } from './metrics-option.ts';

/**
 * Runs one service for each folder in `homes`, in this process.
 * Once these services have started, calls `next` to get more homes, and starts their services too.
 * All services stop if a signal arrives, if the IPC channel to the parent process closes, or if one service fails.
 */
export async function serveUntilStopped(
  homes: readonly string[],
  options: PassphraseOptions & MetricsOptions,
  next: () => Promise<readonly string[]> = async () => [],
): Promise<void> {
  const lock = await lockOf(options);
  // The folder to back up. There is none for `validator`, whose `--home` is a list and which has no backups.
  const folder = 'home' in options && typeof options.home === 'string' ? options.home : undefined;
  const metrics = await serveMetrics(options, folder);
  const log: ServiceLog = ({ event, data }) => printEvent(event, data ?? {});
  const logOf = (home: string) => metrics?.counting(home, log) ?? log;
  const backedUp = folder === undefined ? [] : [folder];
  const scheduler = new ServiceScheduler(log).start();
  const running: Running[] = [];

  const stopped = Promise.withResolvers<void>();
  let isStopped = false;
  using _ = onStop(() => {
    isStopped = true;
    stopped.resolve();
  }, 'disconnect');
  printLog();
  try {
    const start = async (home: string): Promise<void> => {
      if (isStopped) return;
      const starting = startService(home, lock, logOf(home), (error) => stopped.reject(error), homes);
      const service = await exitIfStartLingers(starting, stopped.promise);
      running.push(service);
      if (service.name !== 'validator') backedUp.push(home);
      await metrics?.add(home, service);
      printEvent('ready', { service: service.name, url: service.url }, `ready: ${service.name} at ${service.url}`);
    };
    for (const home of homes) await start(home);
    if (!isStopped) for (const home of await next()) await start(home);
    import('./schedule-actions.ts')
      .then(({ followSchedules }) => followSchedules(backedUp, running, { lock, scheduler, logOf }))
      .catch(stopped.reject);
    await stopped.promise;
  } finally {
    await scheduler.close();
    metrics?.close();
    for (const service of running.reverse()) await service.stop();
  }
}

async function serveMetrics({ metrics: address }: MetricsOptions, folder: string | undefined) {
  if (address === undefined) return undefined;
  const { Metrics } = await import('../../program/launch/metrics.ts');
  const metrics = new Metrics(folder);
  const url = await metrics.listen(address.host, address.port);
  printEvent('metrics', { url }, `metrics at ${url}`);
  return metrics;
}

type PassphraseOptions = Pick<HomeOptions, 'passphraseFd'>;

export async function runValidators(options: PassphraseOptions & { readonly home?: readonly string[] }): Promise<void> {
  if (options.home === undefined) throw argumentInvalid('specify the home of the validator with --home');
  await serveKind('validator', options.home, options);
}

interface ValidatorOptions extends HomeOptions {
  readonly network: string;
  readonly port: string;
  readonly host: string;
  readonly listenHost?: string;
  readonly rpcPort: string;
  readonly open?: boolean;
}

export async function initValidator(options: ValidatorOptions): Promise<void> {
  const lock = await newLockOf(options, 'New passphrase for the home of the validator: ');
  const chain = await chainAt(options.network);
  const made = await createValidator({
    ...chain,
    home: options.home,
    lock,
    host: options.host,
    port: wholeNumber(options.port, '--port'),
    rpcPort: wholeNumber(options.rpcPort, '--rpc-port'),
    open: options.open,
    ...(options.listenHost === undefined ? {} : { listenHost: options.listenHost }),
  });
  addResult('validator init', { ...made, file: join(options.home, 'validator.json') });
  printFields({ key: made.key, 'transport key': made.transportKey, listens: `${made.host} port ${made.port}` });
  print('', `For the operator of the network: ${join(options.home, 'validator.json')}`);
  print(`Run it with: ${command('validator', options.home)}`);
  if (chain.seeds === undefined)
    printMessage(
      'It knows only the validators of the genesis document. If none of them runs any more, create it from the network file instead.',
    );
}

export async function runProxy(options: HomeOptions): Promise<void> {
  await serveKind('proxy', [options.home], options);
}

export async function runPkg(options: Partial<HomeOptions>): Promise<void> {
  if (options.home === undefined) throw argumentInvalid('specify the home of the PKG with --home');
  await serveKind('pkg', [options.home], options);
}

type OperatorOptions = PassphraseOptions & { readonly networkHome: string };

function withNetworkHome<Result>(options: OperatorOptions, work: Parameters<typeof withOperator<Result>>[1]): Promise<Result> {
  return withOperator({ ...options, home: options.networkHome }, work);
}

export async function listApplications(options: OperatorOptions): Promise<void> {
  await withNetworkHome(options, async (call) => {
    const applications = await call('ownNetwork.applications', {});
    addEntries('member list', applications);
    if (applications.length === 0) print('Nobody has applied yet.');
    for (const application of applications) {
      const { applicationId, state, roles, name, contact, pseudonyms, publicName, publicNameState } = application;
      const { requestedRole, requestedRoleState } = application;
      print(`${applicationId}  ${state.padEnd(8)}  ${rolesText(roles)}  ${name} <${contact}>  ${pseudonyms} pseudonyms`);
      if (requestedRole !== null) print(`  further role ${roleLabel(requestedRole)} is ${requestedRoleState}`);
      if (publicName === null) continue;
      print(`  public name ${JSON.stringify(publicName)} is ${publicNameState}`);
      if (publicNameState === 'pending') warnOfMixedScripts(applicationId, publicName);
    }
    if (applications.some(({ requestedRoleState }) => requestedRoleState === 'pending'))
      printMessage('Decide on a further role with `vouchsafe member role`.');
    if (applications.some(({ publicNameState }) => publicNameState === 'pending'))
      printMessage(
        "Members type their own names. Check the company's register entry, and call a number from an independent source. Then decide with `vouchsafe member name`.",
      );
  });
}

export async function revokePseudonym(text: string, options: OperatorOptions): Promise<void> {
  const address = addressArgument(text);
  await withNetworkHome(options, (call) => call('ownNetwork.revokePseudonym', { address }));
  addResult('member revoke-pseudonym', { address });
  print(`${address} is revoked`);
}

export async function decide(
  outcome: 'refuse' | 'revoke',
  text: string,
  options: OperatorOptions & { readonly reason: string },
): Promise<void> {
  const applicationId = hexArgument(text, 16, 'the id of an application');
  await withNetworkHome(options, async (call) => {
    const { state } = await call('ownNetwork.decide', { applicationId, outcome, reason: options.reason });
    addResult('member refuse', { applicationId, state });
    print(`${applicationId} is ${state}`);
  });
}

interface Approved extends Pick<ApplicationView, 'applicationId' | 'state'> {
  coins?: string;
  needsRepeat?: boolean;
}

/**
 * Approves applications for membership, and grants any starting coins.
 * It approves all of them before it waits for any member to enrol and receive the coins.
 */
export async function approve(
  texts: readonly string[],
  options: OperatorOptions & { readonly reason: string; readonly coins?: string; readonly wait?: boolean },
): Promise<void> {
  const ids = [...new Set(texts.map((text) => hexArgument(text, 16, 'the id of an application')))];
  const wei = options.coins === undefined ? undefined : parseCoins(options.coins, '--coins');
  const approved: Approved[] = [];
  const report = () => addResult('member approve', { ...approved[0], ...(texts.length > 1 && { applications: approved }) });

  await withNetworkHome(options, async (call) => {
    if (ids.length > 1) {
      const known = (await call('ownNetwork.applications', {})).map(({ applicationId }) => applicationId);
      for (const id of ids) if (!known.includes(id)) throw applicationUnknown(id);
    }

    for (const applicationId of ids) {
      const { state } = await call('ownNetwork.decide', { applicationId, outcome: 'approve', reason: options.reason });
      const member: Approved = { applicationId, state };
      approved.push(member);
      print(`${applicationId} is ${state}`);
      if (wei === undefined) continue;
      const { amount, needsRepeat } = await call('ownNetwork.grantStartingCoins', { applicationId, amount: String(wei) });
      member.coins = formatCoins(BigInt(amount));
      member.needsRepeat = needsRepeat;
      if (BigInt(amount) !== wei)
        printMessage(
          'You have already approved starting coins for this member, and that amount still applies. To send more, use `vouchsafe network fund`.',
        );
      if (!needsRepeat)
        print(
          `Starting coins: ${member.coins}. The member gets them once after joining, if a majority of the companies approves the same amount.`,
        );
      else if (!options.wait) print(`Starting coins: ${member.coins}, not sent yet. Repeat this command once the member has enrolled.`);
    }

    let unpaid = options.wait ? approved.filter(({ needsRepeat }) => needsRepeat) : [];
    if (unpaid.length > 0)
      printMessage('Waiting for the member to enrol, to send the coins. You can also stop this command, and repeat it later.');
    while (unpaid.length > 0) {
      const { applicationId, isSent } = await call('ownNetwork.awaitStartingCoins', {
        applicationIds: unpaid.map((each) => each.applicationId),
      });
      for (const member of unpaid) if (member.applicationId === applicationId) member.needsRepeat = !isSent;
      unpaid = unpaid.filter((member) => member.applicationId !== applicationId);
      const outcome = isSent
        ? 'The starting coins were sent.'
        : 'No coins were sent. If the member is still approved, repeat this command.';
      print(ids.length > 1 ? `${applicationId}: ${outcome}` : outcome);
    }
  }).finally(report);
}

export async function decideName(
  text: string,
  name: string,
  options: OperatorOptions & { readonly refuse?: boolean; readonly reason: string },
): Promise<void> {
  const applicationId = hexArgument(text, 16, 'the id of an application');
  const { refuse } = options;
  const reason = reasonArgument(options.reason);
  await withNetworkHome(options, async (call) => {
    const decided = await call('ownNetwork.decideName', { applicationId, name, outcome: refuse ? 'refuse' : 'confirm', reason });
    addResult('member name', decided);
    print(`The name ${JSON.stringify(decided.name)} of ${applicationId} is ${decided.state}.`);
    if (!refuse) warnOfMixedScripts(applicationId, decided.name);
  });
}

export async function decideRole(
  text: string,
  name: string,
  options: OperatorOptions & { readonly refuse?: boolean; readonly reason: string },
): Promise<void> {
  const applicationId = hexArgument(text, 16, 'the id of an application');
  const role = roleArgument(name);
  const { refuse } = options;
  const reason = reasonArgument(options.reason);
  await withNetworkHome(options, async (call) => {
    const decided = await call('ownNetwork.decideRole', { applicationId, role, outcome: refuse ? 'refuse' : 'approve', reason });
    addResult('member role', decided);
    print(`The role ${roleLabel(role)} of ${applicationId} is ${decided.state}.`);
  });
}

export async function limit(text: string, options: OperatorOptions & { readonly pseudonyms?: string }): Promise<void> {
  const applicationId = hexArgument(text, 16, 'the id of an application');
  const { pseudonyms } = options;
  const pseudonymsMax = pseudonyms === undefined ? null : wholeNumber(pseudonyms, '--pseudonyms', NEWCOMER_PSEUDONYMS_MAX, PSEUDONYMS_MAX);
  const view = await withNetworkHome(options, (call) =>
    pseudonymsMax === null
      ? call('ownNetwork.pseudonymLimit', { applicationId })
      : call('ownNetwork.setPseudonymLimit', { applicationId, pseudonymsMax }),
  );
  addResult('member limit', view);
  print(`${applicationId} may have ${view.pseudonymsMax} pseudonyms, including its delegates.`);
}

function warnOfMixedScripts(applicationId: string, name: string): void {
  if (mixesScripts(name))
    printMessage(`Warning: the name of ${applicationId} mixes scripts or has rare characters. It may imitate another company's name.`);
}

const judgedSteps = { 1: 'the header', 2: 'the file', 3: 'the table', 4: 'the root' } as const;

function judgedPart(step: keyof typeof judgedSteps, reason: string): string {
  if (isFalseColumn(reason)) return 'the further columns';
  if (isFailedTest(reason) || reason === TESTS_WITHOUT_COLUMNS) return 'the quality tests';
  return reason === FALSE_PREVIEW ? 'the preview' : judgedSteps[step];
}

/** Shows what the judge says about a sale. With `--decide`, also sends its verdict, if it has one. */
export async function judge(offer: string, options: OperatorOptions & { readonly decide?: boolean }): Promise<void> {
  const offerId = String(offerIdArgument(offer));
  await withNetworkHome(options, async (call) => {
    const { state, step, reason } = await call('ownNetwork.judge', { offerId, decide: options.decide === true });
    const decided = options.decide === true && state !== 'waiting';
    addResult('judge', { offerId, state, asRecorded: state === 'checked' ? step === null : null, step, reason, decided });
    if (state === 'waiting')
      print(
        'Waiting: the buyer has not complained, so the judge cannot open the data. Without a complaint, the owner is paid after three days.',
      );
    else if (state === 'unseen') print('The buyer did not complain in time, so the data was not checked.');
    else if (step === null) print('The data matches what the owner recorded.');
    else print(`Step ${step} fails, ${judgedPart(step, reason ?? '')}: ${reason}.`);
    if (decided) print(step === null ? 'The owner is paid.' : "The buyer received the price and the owner's deposit.");
  });
}

async function serveKind(kind: Running['name'], homes: readonly string[], options: Parameters<typeof lockOf>[0]): Promise<void> {
  for (const home of homes) {
    const { service } = await readServiceDescription(home);
    if (service !== kind) throw argumentInvalid(`the folder ${home} is the home of a ${service}, not of a ${kind}`);
  }
  await serveUntilStopped(homes, options);
}

export async function usage(options: OperatorOptions): Promise<void> {
  const members = await withNetworkHome(options, (call) => call('ownNetwork.memberUsage', {}));
  addEntries('member usage', members);
  const rows = members.map(({ applicationId, name, pseudonyms, bytes, isRevoked, isFreed }) => {
    const revocation = isFreed ? 'revoked, freed' : 'revoked';
    return [applicationId ?? '-', formatSize(bytes), String(pseudonyms), isRevoked ? revocation : '-', name];
  });
  print(...alignedRows([['application', 'per node', 'accounts', 'note', 'member'], ...rows]));
}

export async function freeStorage(options: OperatorOptions): Promise<void> {
  const freed = await withNetworkHome(options, (call) => call('ownNetwork.freeStorage', {}));
  addResult('member free-storage', freed);
  if (freed.pseudonyms === 0) print('No revoked member has storage to free.');
  else print('Your storage nodes will delete the data of all revoked members. Sold data stays as long as its buyer may fetch it.');
  if (freed.waiting > 0)
    warn('Some revocations are not recorded yet. Finish them with `vouchsafe member revoke`, and repeat this command.');
}
