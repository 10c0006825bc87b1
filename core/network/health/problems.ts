/**
 * The catalogue of problems that the network's health check can report to an operator, each with a code, a description and a remedy.
 * A finding is such a problem together with its severity and the affected company.
 * A company's node is its server, which runs validators, storage nodes and an authority (the service that admits members and issues keys).
 */
import { type LocalizedText, type Sentence, say } from '../../base/sentence.ts';
import { unwritableRemedy } from '../../ledger/vote-blockers.ts';
import type { ServiceBlocker } from '../../platform/rules/messages/readiness.ts';
import { BACKUP_DAYS } from '../company/backup-state.ts';
import type { Finding } from '../operations/network-health.ts';

export type Problem = Pick<Finding, 'code' | 'what' | 'remedy'>;

const problem = (code: Finding['code'], what: LocalizedText, remedy: LocalizedText): Problem => ({ code, what, remedy });

const restart = say`Start it if it is stopped. Otherwise check its connection and read its log.`;
const makeRoom = say`Free at least 2 GB on that disk.`;
const readLog = say`Its operator finds the reason in its log.`;
const checkChain = say`Check the validators first. After a restore or a fork, run \`vouchsafe network anchor\` on its folder.`;
const backUp = say`Save a backup under Overview, or run \`vouchsafe backup save\`.`;
const openPort = (host: string, port: string) =>
  say`Let TCP port ${port} through the node's firewall and router. Check that ${host} leads to the node, and that its certificate is valid. Otherwise read its log.`;

export const problems = {
  noBlocks: problem(
    'no-blocks',
    say`Too few validators can vote or be reached, so trades wait.`,
    say`Start or repair the validators. Nothing is lost, and trades then continue.`,
  ),
  noMajority: problem(
    'no-majority',
    say`Too few authorities work, so nobody can join or open newly delivered data.`,
    say`Start or repair the authorities.`,
  ),
  noStorage: problem(
    'no-storage',
    say`Too few storage nodes take files, so nobody can make an offer.`,
    say`Start or repair the storage nodes.`,
  ),
  noCatalogue: problem(
    'no-storage',
    say`Too few storage nodes answer, so nobody can read the catalogue or a listing.`,
    say`Start or repair the storage nodes.`,
  ),
  waiting: (seconds: number) =>
    problem(
      'transactions-waiting',
      say`A transaction has waited ${duration(seconds)} for a block.`,
      say`Check the clocks, the load and the logs of all validators. Switch nothing off meanwhile.`,
    ),
  companyOffline: problem(
    'company-offline',
    say`No service of this company answers.`,
    say`The company must start its node, or check its connection and its firewall.`,
  ),
  otherProtocol: {
    older: problem(
      'other-protocol',
      say`A service runs an older version of Vouchsafe than this computer, and the two cannot work together.`,
      say`Its operator must update Vouchsafe, and restart the service.`,
    ),
    newer: problem(
      'other-protocol',
      say`A service runs a newer version of Vouchsafe than this computer, and the two cannot work together.`,
      say`Update Vouchsafe on this computer, and restart its services.`,
    ),
  },
  validatorOffline: problem('service-offline', say`A validator is unreachable or behind.`, restart),
  endpointOffline: problem('service-offline', say`The chain endpoint does not answer.`, restart),
  authorityOffline: problem('service-offline', say`The authority does not answer.`, restart),
  storageOffline: problem('service-offline', say`A storage node does not answer.`, restart),
  portClosed: (host: string, port: string) =>
    problem(
      'service-offline',
      say`The node's validators run, but this computer cannot connect to ${host}, port ${port}. Members use that port.`,
      say`Tell that company. ${openPort(host, port)} If the others reach it, check your own firewall.`,
    ),
  unreachable: (host: string, port: string, companies: string) =>
    problem(
      'unreachable',
      say`Your node runs, but ${companies} cannot connect to ${host}, port ${port}. Members probably cannot reach it either.`,
      openPort(host, port),
    ),
  reachUnconfirmed: (host: string, port: string) =>
    problem(
      'unknown',
      say`No other company confirms that it can connect to ${host}, port ${port}.`,
      say`The other nodes try it as soon as they answer. If they run, check that your node can connect to them.`,
    ),
  notReached: (host: string, port: string) =>
    problem(
      'not-reached',
      say`No other computer has reached your node at ${host}, port ${port}, yet. That is normal until the first member connects.`,
      say`To test it, open an invitation on another computer. If that fails, let TCP port ${port} through your firewall and router, and check that ${host} leads to the node.`,
    ),
  ownAddressClosed: (host: string, port: string) =>
    problem(
      'service-offline',
      say`Other companies reach your node, but this computer cannot connect to ${host}, port ${port}. It cannot check or manage the node.`,
      say`Let ${host} lead to the node on this computer too, for example in its hosts file.`,
    ),
  clock: (seconds: number) =>
    problem(
      'clock',
      seconds > 0
        ? say`A computer's clock is ${duration(seconds)} ahead of the others, so its services may refuse work.`
        : say`A computer's clock is ${duration(-seconds)} behind the others, so its services may refuse work.`,
      say`Turn on automatic time on that computer. If its time is right, correct the other clocks.`,
    ),
  shareMissing: problem(
    'share-missing',
    say`The authority is missing its key share.`,
    say`Renew the key shares under Authorities, or run \`vouchsafe authorities change --renew\`.`,
  ),
  authorityBlocked(blocker: ServiceBlocker): Problem {
    if (blocker === 'disk') return problem('service-blocked', say`The authority's disk is full, so it issues no keys.`, makeRoom);
    if (blocker === 'unwritable')
      return problem('service-blocked', say`The authority cannot write to its disk, so it issues no keys.`, unwritableRemedy);
    if (blocker === 'chain') return problem('chain-unreadable', say`The authority cannot read the chain.`, checkChain);
    return problem('service-blocked', say`The authority reports that it cannot work.`, readLog);
  },
  storageBlocked: (blocker: ServiceBlocker, url: string): Problem =>
    ({
      disk: problem('storage-full', say`The storage node at ${url} refuses files, because its disk is nearly full.`, makeRoom),
      unwritable: problem('service-blocked', say`The storage node at ${url} cannot write to its disk.`, unwritableRemedy),
      quota: problem(
        'storage-full',
        say`The storage node at ${url} has used up its quota.`,
        say`Raise the quota under Storage, or with \`vouchsafe storage-node quota --total\`.`,
      ),
      bucket: problem(
        'service-blocked',
        say`The storage node at ${url} cannot use its bucket.`,
        say`Check the bucket and its credentials. The event \`bucket-failed\` in the log gives the reason.`,
      ),
      chain: problem('chain-unreadable', say`The storage node at ${url} cannot read the chain.`, checkChain),
      other: problem('service-blocked', say`The storage node at ${url} reports that it cannot work.`, readLog),
    })[blocker],
  unreported: problem(
    'unknown',
    say`A service does not report whether it can work.`,
    say`Ask its operator to check its clock, its disk and its log.`,
  ),
  validatorUnlisted: problem(
    'unknown',
    say`A validator cannot be asked whether it can vote, because the network file lacks its address. The stated tolerance does not count it.`,
    say`Its operator can check it on its own computer. To check it from here, add its address with \`vouchsafe network chain-nodes --add\`.`,
  ),
  taskBlocked: (name: string, sinceMs: number, what: Sentence, remedy: LocalizedText) =>
    problem('task-blocked', say`A background task (${name}) has been failing since ${new Date(sinceMs)}. ${what}`, remedy),
  taskBlockedAt: (url: string) =>
    problem('task-blocked', say`A background task of the service at ${url} keeps failing.`, say`Its log gives the reason and the remedy.`),
  diskFilling: problem(
    'disk-filling',
    say`Your node's disk is nearly full, or will be within 30 days.`,
    say`Make room, or enlarge the disk.`,
  ),
  backup: {
    missing: problem('backup-missing', say`This computer knows of no backup of your keys.`, backUp),
    outdated: problem(
      'backup-outdated',
      say`Your last backup lacks your present key share, or may be from before the network was closed.`,
      backUp,
    ),
    old: problem('backup-outdated', say`Your last backup is more than ${BACKUP_DAYS} days old.`, backUp),
    overdue: problem(
      'backup-overdue',
      say`A scheduled backup is overdue.`,
      say`Check the backup folder. \`vouchsafe backup schedule show\` gives the reason.`,
    ),
  },
  developmentKeys: problem(
    'development-keys',
    say`This network uses development keys, whose creator could forge proofs that data meets a buyer's conditions. This matters when members pay for data. It does not affect the encryption.`,
    say`Before you trade for real money, hold a ceremony with members. Begin it under Authorities, or with \`vouchsafe ceremony begin\`.`,
  ),
};

export function findingOf(problem: Problem, severity: Finding['severity'], company: Finding['company'] = null): Finding {
  return { code: problem.code, severity, company, what: problem.what, remedy: problem.remedy };
}

function duration(seconds: number): Sentence {
  if (seconds < 120) return say`${seconds} seconds`;
  if (seconds < 7200) return say`${Math.round(seconds / 60)} minutes`;
  return seconds < 172_800 ? say`${Math.round(seconds / 3600)} hours` : say`${Math.round(seconds / 86_400)} days`;
}
