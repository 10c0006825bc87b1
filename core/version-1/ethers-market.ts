/** Implements {@link MarketReader} with ethers over JSON-RPC. */

import { Contract, type Result, zeroPadValue } from 'ethers';
import { loadContractArtifact } from '../adapters/chain/contract-artifacts.ts';
import { asking, type ContractEvent, finalBlock, finalEvents, hex, newestSeconds, topicOf } from '../adapters/chain/contract-events.ts';
import type { ChainProvider } from '../adapters/chain/ethers-provider.ts';
import { timelineEntry } from '../adapters/chain/timeline-entry.ts';
import type { Hex } from '../base/bytes.ts';
import { type ContractAddresses, firstRecords } from '../sharing/chain.ts';
import { offerStates } from '../sharing/chain-reader.ts';
import type { MarketOffer, MarketReader, MarketRequirement, MarketTerms } from './market.ts';
import type { RequirementFields } from './requirement.ts';
import { readRequirementWords } from './requirement-document.ts';

const integer = (value: unknown): bigint => BigInt(String(value));
const word = (value: bigint): Hex => `0x${value.toString(16).padStart(64, '0')}`;

type EventContract = 'entityRegistry' | 'dataRecords' | 'sharingMarket';

/** Creates a reader that sees a block only after `confirmations` more blocks have followed it. The network file sets this number. */
export function createEthersMarket(provider: ChainProvider, addresses: ContractAddresses, confirmations: number): MarketReader {
  const open = (name: EventContract, address = addresses[name]) => new Contract(address, loadContractArtifact(name).abi, provider);
  const contracts: Record<EventContract, Contract> = {
    entityRegistry: open('entityRegistry'),
    dataRecords: open('dataRecords', firstRecords(addresses)),
    sharingMarket: open('sharingMarket'),
  };

  async function read(contract: EventContract, method: string, ...values: readonly unknown[]): Promise<Result> {
    const blockTag = confirmations === 0 ? 'latest' : await finalBlock(provider, confirmations);
    return contracts[contract].getFunction(method).staticCall(...values, { blockTag });
  }

  const events = (contract: EventContract, topics: (string | string[] | null)[]): Promise<ContractEvent[]> =>
    finalEvents(provider, contracts[contract], topics, confirmations);
  const topic = (event: string): string => topicOf(contracts.sharingMarket, event);

  return {
    requirement: asking(async (requestId): Promise<MarketRequirement | null> => {
      const [published] = await events('sharingMarket', [topic('RequirementPublished'), requestId]);
      if (!published) return null;
      const held = await read('sharingMarket', 'requirementOf', requestId);
      const fields = requirementFields(published.args.fields);
      return {
        requestId,
        state: Number(held.state) === 1 ? 'open' : 'closed',
        publisher: hex(held.publisher),
        escrow: integer(held.escrow),
        requirementHash: integer(held.requirementHash),
        fields,
        document: readRequirementWords(String(published.args.words), fields),
        terms: terms(held.terms),
      };
    }),
    requirementIds: asking(async (filter = {}) => {
      const publisher = filter.publisher ? zeroPadValue(filter.publisher, 32) : null;
      return (await events('sharingMarket', [topic('RequirementPublished'), null, publisher])).map((log) => hex(log.args.requestId));
    }),
    marketOffer: asking(async (offerId): Promise<MarketOffer | null> => {
      const offer = await read('sharingMarket', 'offerOf', offerId);
      const state = offerStates[Number(offer.state)];
      if (state === undefined || state === 'none') return null;
      const requirement = await read('sharingMarket', 'requirementOf', offer.requestId);
      return { offerId, state, consumer: hex(requirement.publisher), ...offerFields(offer) };
    }),
    offerIds: asking(async ({ requestId, owner }) => {
      const logs = await events('sharingMarket', [topic('OfferMade'), null, requestId ?? null, owner ? zeroPadValue(owner, 32) : null]);
      return logs.map((log) => integer(log.args.offerId));
    }),
    recordHash: asking(async (datasetId) => hex(await read('dataRecords', 'recordHash', datasetId))),
    postedDeliveries: asking(async (offerId) =>
      (await events('sharingMarket', [topic('DeliveryPosted'), word(offerId)])).map(({ args: { delivery } }) => ({
        header: hex(delivery.header),
        grant: hex(delivery.grant),
        fragments: Array.from(delivery.fragments, hex),
      })),
    ),
    credit: asking(async (account) => integer(await read('sharingMarket', 'creditOf', account))),
    balance: asking((account) => provider.getBalance(account)),
    timeSeconds: asking(async () => newestSeconds(provider)),
    timeline: asking(async (offer) => {
      const entries = await Promise.all([
        events('dataRecords', [null, offer.datasetId]).then((logs) => logs.map((log) => timelineEntry('dataRecords', log))),
        events('sharingMarket', [topic('RequirementPublished'), offer.requestId]).then((logs) =>
          logs.map((log) => timelineEntry('sharingMarket', log)),
        ),
        events('sharingMarket', [null, word(offer.offerId)]).then((logs) => logs.map((log) => timelineEntry('sharingMarket', log))),
      ]);
      return entries.flat().sort((left, right) => left.blockNumber - right.blockNumber);
    }),
  };
}

function offerFields(offer: Result): Omit<MarketOffer, 'offerId' | 'state' | 'consumer'> {
  return {
    requestId: hex(offer.requestId),
    datasetId: hex(offer.datasetId),
    owner: hex(offer.owner),
    deadline: integer(offer.deadline),
    dueAt: integer(offer.dueAt),
    provedRows: integer(offer.provedRows),
    datasetRoot: integer(offer.datasetRoot),
    price: integer(offer.price),
    ownerBond: integer(offer.ownerBond),
    consumerBond: integer(offer.consumerBond),
  };
}

function requirementFields(fields: Result): RequirementFields {
  return {
    slotCount: Number(fields.slotCount),
    minRows: integer(fields.minRows),
    timeUsed: fields.timeUsed === true,
    timeFrom: integer(fields.timeFrom),
    timeTo: integer(fields.timeTo),
    minSpan: integer(fields.minSpan),
    width: Number(fields.width),
    keywords: Array.from(fields.keywords as Result, integer),
    meanHi: Array.from(fields.meanHi as Result, integer),
    slots: Array.from(fields.slots as Result, (slot: Result) => ({
      colHash: integer(slot.colHash),
      lo: integer(slot.lo),
      hi: integer(slot.hi),
      meanLo: integer(slot.meanLo),
    })),
  };
}

function terms(held: Result): MarketTerms {
  return {
    price: integer(held.price),
    bond: integer(held.bond),
    deadline: integer(held.deadline),
    grantWindow: integer(held.grantWindow),
    deliverWindow: integer(held.deliverWindow),
    confirmWindow: integer(held.confirmWindow),
    currency: hex(held.currency),
    exclusiveUntil: integer(held.exclusiveUntil),
    arbitersHash: hex(held.arbitersHash),
  };
}
