/**
 * Measures what confirmed names add to a catalogue of 1,000 listings. All its owners have a name from five authorities.
 * `--owners N` (default 20) is their number. The storage nodes run in processes of their own.
 */

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { parseArgs } from 'node:util';
import { toHex } from '../../core/base/bytes.ts';
import { english } from '../../core/base/sentence.ts';
import { ready, spawnService, stopService } from '../../core/demo/service-processes.ts';
import { putListing } from '../../core/features/listings/node-requests.ts';
import { signListing } from '../../core/features/listings/rules/listing.ts';
import { commandOptions } from '../../core/platform/hosting/link.ts';
import { catalogueSources } from '../../core/platform/member/home/storage-nodes.ts';
import { advanceName } from '../../core/platform/member/membership/names/confirm-name.ts';
import { newRecord } from '../../core/platform/member/membership/names/own-name-records.ts';
import { listingIdOf } from '../../core/platform/rules/seals/derived.ts';
import { systemRandom } from '../../core/platform/system/system-random.ts';
import { openProgram } from '../../core/program/member/program.ts';
import { startAuthoritiesNetwork } from '../kit/networks/authorities-network.ts';
import { nameMember } from '../kit/networks/names.ts';

const LISTINGS = 1000;
const ROUNDS = 3;
const owners = Number(parseArgs({ options: { owners: { type: 'string', default: '20' } } }).values.owners);
assert(Number.isInteger(owners) && owners >= 4 && owners <= 100, '--owners takes a number from 4 to 100');

const net = await startAuthoritiesNetwork(5);
const services: ChildProcess[] = [];
try {
  await addOwners();
  for (let count = 0; count < LISTINGS; count++) await addListing(count % owners, `Pump ${count}`);
  await net.buyer.close();
  for (const proxy of net.services.proxies) {
    await net.stop(proxy);
    const service = spawnService('proxy', [proxy], net.lock.passphrase);
    services.push(service);
    await ready(service, 'storage node');
  }
  console.log(`What the names of ${owners} owners add to a catalogue of ${LISTINGS} listings. Goal: 10%`);
  for (const when of ['at first', 'every ten minutes', 'otherwise'] as const) await measure(when);
} finally {
  await Promise.all(services.map(stopService));
  await net.end();
}

/** The owners are pseudonyms of one member. They cost a reader as much as separate members, and are quicker to make. */
async function addOwners(): Promise<void> {
  const { owner, companies } = net;
  const name = 'Metering Ltd';
  await nameMember({ withOperator: (work) => Promise.all(companies.map((company) => net.withOperator(work, company))) }, owner, name);
  for (let number = 1; number < owners; number++) {
    const { address } = owner.keysOf(number).account;
    await owner.outbox.perform(`fund-${number}`, owner.keysOf(0).account, { method: 'transfer', to: address, value: 10n ** 17n });
    await owner.membership.enrol(1);
    await advanceName(owner, newRecord({ kind: 'pseudonym', number, address }, name), 'request');
  }
}

async function addListing(index: number, title: string): Promise<void> {
  const { account } = net.owner.keysOf(index);
  const { proxies, deployment } = catalogueSources(net.owner, index);
  const salt = toHex(systemRandom.bytes(32));
  const signed = await signListing(systemRandom, account, deployment, salt, {
    listingId: listingIdOf(account.address, salt),
    datasetId: salt,
    version: 1,
    title,
    description: '',
    keywords: [],
    columns: [{ kind: 'time', title: 'time', unit: '' }],
    moreColumns: 0,
    rows: 100,
    period: null,
    terms: null,
    sinceSeconds: 0,
    ended: false,
    price: '50',
    admits: 'all',
    everyReading: true,
    conditions: { version: 2, slots: [{ asks: 'time', kind: 'time', claims: [] }], keywords: [] },
    preview: null,
    feed: null,
  });
  await Promise.all(proxies.map((proxy) => putListing(proxy, signed)));
}

/** Makes the two calls of `catalogue list`, each time in a newly opened home. */
async function measure(when: 'at first' | 'every ten minutes' | 'otherwise'): Promise<void> {
  let catalogueMs = 0;
  let namesMs = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const buyer = await net.reopen('buyer');
    if (when === 'at first') await buyer.documents.remove({ name: 'confirmed-names' });
    const { call, close } = await openProgram(buyer, { notify: () => undefined, log: () => undefined, translate: english });
    const begunMs = performance.now();
    const { items } = await call('listing.search', {}, commandOptions);
    const listedMs = performance.now();
    const addresses = items.map(({ owner }) => owner);
    const names = await call('person.confirmed', { addresses, refresh: when === 'every ten minutes' }, commandOptions);
    namesMs += (performance.now() - listedMs) / ROUNDS;
    catalogueMs += (listedMs - begunMs) / ROUNDS;
    await close();
    assert.equal(items.length, LISTINGS);
    assert.equal(names.filter(({ confirmedBy }) => confirmedBy === 5).length, owners);
  }
  const result = `${((100 * namesMs) / catalogueMs).toFixed(1)}% ${when}`;
  process.stdout.write(`${result}: ${Math.round(namesMs)} ms for the names, ${Math.round(catalogueMs)} ms for the catalogue\n`);
}
