/** Answers "Can we switch off now?". Only services that answered count, so an unknown state never gives a yes. */
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { resilienceOf } from '../../consensus/resilience.ts';
import { majorityOf } from '../../crypto/key-parts.ts';
import type { NodeStatusView } from '../../operations/node-status.ts';
import { hasCopiesOf } from '../../sharing/copies.ts';
import { unpinnedEndpoints } from '../../sharing/network-certificates.ts';
import type { Network } from '../../sharing/network-file.ts';
import { everyProxy } from '../../sharing/network-proxies.ts';
import type { ServiceSurvey } from './survey.ts';

/** After a node is gone for good, its files must survive one more failure. */
const LASTING_COPIES = 2;

/** The keys of the services that would stop. */
interface OwnKeys {
  readonly account: Hex;
  readonly validators: readonly string[];
  readonly storage: readonly Hex[];
}

export function switchOffAdvice(network: Network, survey: ServiceSurvey, own: OwnKeys): NodeStatusView['switchOff'] {
  const hasDuties =
    network.authorities?.members.some(({ account }) => account === own.account) ||
    network.proxies.some(({ signingKey }) => own.storage.includes(signingKey)) ||
    survey.groups.flat().some(({ key }) => own.validators.includes(key));
  const endpoints = [...survey.endpoints].filter(([, { key }]) => !own.validators.includes(key)).map(([url]) => url);
  const objections = [
    !makesBlocksWithout(survey, own) && say`The other running validators are too few to make blocks.`,
    endpoints.length === 0 && say`No other company's chain endpoint answers, so members could not reach the chain.`,
    !hasMajorityWithout(network, survey, own) && say`The other working authorities are no majority, so keys and disputes would wait.`,
    ...storageObjections(network, survey, own, hasDuties ? 1 : LASTING_COPIES),
  ].filter((objection) => objection !== false);
  if (objections.length > 0) return { answer: 'no', reasons: objections };
  if (!hasDuties) return { answer: 'for-good', reasons: [say`Your company has left the network, and the others have copied your files.`] };
  const reasons = [say`The other companies keep the network working. Tell them first, so that nobody else switches off meanwhile.`];
  const unpinned = unpinnedEndpoints(network);
  if (unpinned.length > 0 && !unpinned.some((url) => endpoints.includes(url)))
    reasons.push(say`Members with an older release could not reach the chain in that time.`);
  return { answer: 'for-now', reasons };
}

function makesBlocksWithout({ groups }: ServiceSurvey, own: OwnKeys): boolean {
  const strengths = groups.map((group) => ({
    members: group.length,
    able: group.filter(({ key, state }) => state === 'running' && !own.validators.includes(key)).length,
  }));
  return groups.length > 0 && resilienceOf(strengths).makesBlocks;
}

function hasMajorityWithout({ authorities }: Network, survey: ServiceSurvey, own: OwnKeys): boolean {
  const working = [...survey.authorities].filter(([account, hasShare]) => hasShare && account !== own.account);
  return working.length >= majorityOf(authorities?.members.length ?? 1);
}

function storageObjections(network: Network, survey: ServiceSurvey, own: OwnKeys, copiesNeeded: number): (Sentence | false)[] {
  const others = [...survey.storage].filter(([key]) => !own.storage.includes(key)).map(([, status]) => status);
  const copiesOf = (key: Hex) => others.filter((status) => status !== null && hasCopiesOf(status, network.serial, key)).length;
  const lacksCopies = everyProxy(network).some(({ signingKey }) => own.storage.includes(signingKey) && copiesOf(signingKey) < copiesNeeded);
  return [
    others.length < 2 * network.threshold - 1 && say`The other running storage nodes are too few for new offers.`,
    lacksCopies && say`The other companies have not confirmed their copies of your files. They copy by themselves while your node runs.`,
  ];
}
