/**
 * Advises an operator whether the company's node, the server with its validators, storage nodes and key service (authority), can be
 * switched off without stopping the network or losing files. The answer is no, temporarily (`for-now`) or permanently (`for-good`).
 * Only services that report that they can work are counted, so an unknown state never leads to a yes.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { REVOKED_ACCESS_MS } from '../../platform/rules/chain/chain-access.ts';
import type { RequestFilter } from '../../platform/rules/chain/chain-index.ts';
import { hasCopiesOf } from '../../platform/rules/messages/copies.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { everyProxy } from '../../platform/rules/network/network-proxies.ts';
import type { NodeStatusView } from '../operations/node-status.ts';
import { abilitiesOf, type Service, type ServiceSurvey } from './abilities.ts';
import { isEnough, mayWork, paceOf, type Spare, spareOf, works } from './capacity.ts';
import { loneNodeOf } from './reach.ts';

/** How many other storage nodes must hold a node's files before it is switched off permanently. The files must survive one more failure. */
const LASTING_COPIES = 2;

/** The keys of the services that would stop. */
interface OwnKeys {
  readonly account: Hex;
  readonly validators: readonly string[];
  readonly storage: readonly Hex[];
}

export function switchOffAdvice(network: Network, survey: ServiceSurvey, own: OwnKeys): NodeStatusView['switchOff'] {
  if (loneNodeOf(network)?.account === own.account)
    return {
      answer: 'no',
      reasons: [
        say`Your company runs this network alone, so members can neither send nor get data while the node is off.`,
        say`A short stop, such as for an update, loses nothing. Members continue by themselves afterwards.`,
      ],
    };
  const abilities = abilitiesOf(network, survey);
  const isOwn = ({ key }: Service) => key !== null && [own.account, ...own.validators, ...own.storage].includes(key);
  const mayRemain = (service: Service) => mayWork(service) && !isOwn(service);
  const remains = (service: Service) => works(service) && !isOwn(service);
  const isStillInNetwork = [...abilities.groups.flat(), ...abilities.authorities, ...abilities.storage].some(isOwn);

  const refusals = shortages(spareOf(network, abilities, mayRemain));
  // Skip this check if our company has left the network, because trading then does not depend on it.
  if (isStillInNetwork && refusals.length === 0 && !isEnough(spareOf(network, abilities, remains)))
    refusals.push(say`It is unknown whether the others can work without you. Ask them to check their nodes, clocks and disks.`);
  if (paceOf(survey.waitingMs) !== 'normal') refusals.push(say`Transactions are already waiting for a block.`);
  const holders = abilities.storage.filter(mayRemain).flatMap(({ key }) => survey.storage.get(key as Hex) ?? []);
  const lacksCopies = (key: Hex) =>
    holders.filter((held) => hasCopiesOf(held, network.serial, key)).length < (isStillInNetwork ? 1 : LASTING_COPIES);
  if (everyProxy(network).some(({ signingKey }) => own.storage.includes(signingKey) && lacksCopies(signingKey)))
    refusals.push(say`The other companies have not confirmed their copies of your files. They copy by themselves while your node runs.`);
  if (refusals.length > 0) return { answer: 'no', reasons: refusals };

  if (!isStillInNetwork)
    return { answer: 'for-good', reasons: [say`Your company has left the network, and the others have copied your files.`] };
  const reasons = [say`The other companies keep the network working. Tell them first, so that nobody else switches off meanwhile.`];
  return { answer: 'for-now', reasons };
}

export type CountRequests = (filter: RequestFilter) => Promise<number>;

/**
 * Returns why trades still need the `storage` nodes of a company that has left, or null. A request keeps the storage nodes of its market,
 * and nobody copies their key shares. After its deadline, a sale and its download can take as long as a revoked member keeps its access.
 */
export async function tradeRefusal(
  network: Network,
  storage: readonly Hex[],
  countRequests: CountRequests,
  nowMs: number,
): Promise<Sentence | null> {
  const markets = network.markets.filter(({ proxies }) => proxies.some(({ signingKey }) => storage.includes(signingKey)));
  const openAt = BigInt(Math.floor((nowMs - REVOKED_ACCESS_MS) / 1000));
  try {
    if ((await countRequests({ markets: markets.map(({ address }) => address), openAt })) === 0) return null;
    return say`Requests from before your company left still use your storage nodes. Wait until 37 days after the last of them has ended.`;
  } catch (error) {
    if (!isAppError(error)) throw error;
    return say`It is unknown whether earlier requests still use your storage nodes. ${error.sentences.what}`;
  }
}

/**
 * Returns a reason for each kind of service of which too few would remain.
 * Each number counts the spare services, and is negative if there are too few.
 */
function shortages({ validators, endpoints, authorities, storage, catalogue }: Spare): Sentence[] {
  return [
    validators < 0 && say`Without your validators, too few could vote to make new blocks.`,
    endpoints < 0 && say`No other company's chain endpoint answers, so members could not reach the chain.`,
    authorities < 0 && say`Without your authority, too few would be working to issue keys or to decide disputed sales.`,
    storage < 0 && say`Without your storage node, too few would accept files, so members could not make new offers.`,
    storage >= 0 && catalogue < 0 && say`The other storage nodes are too few for members to read the catalogue or a listing.`,
  ].filter((reason) => reason !== false);
}
