/** Tests the file, the code, the letters and the rules of an invited fleet. */
import { describe, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../core/crypto/key-derivation.ts';
import type { Template } from '../../../../../../core/features/feeds/rules/template.ts';
import {
  customerOf,
  firstKeyOf,
  fleetInvitationText,
  makerCode,
  readFleetInvitation,
  requireMakerCode,
  signFleetMandate,
  signInvitation,
} from '../../../../../../core/features/fleets/rules/invitation.ts';
import { readJoiningFile } from '../../../../../../core/features/fleets/rules/joining-file.ts';
import {
  type CustomerLetter,
  isMachineName,
  type MakerLetter,
  type OfferedMachine,
  openCustomerLetter,
  openMakerLetter,
  sealCustomerLetter,
  sealMakerLetter,
} from '../../../../../../core/features/fleets/rules/letters.ts';
import { MACHINE_FEEDS_MAX } from '../../../../../../core/features/fleets/rules/limits.ts';
import { modelMachine, suggestMatching } from '../../../../../../core/features/fleets/rules/matching.ts';
import { adoptLetter, bind, isShutOut, listingRefusal, machineSlotRefusal } from '../../../../../../core/features/fleets/rules/rules.ts';
import { readInvitation } from '../../../../../../core/features/listings/rules/invitation.ts';
import type { Listing } from '../../../../../../core/features/listings/rules/listing.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';

const random = seededRandom('invited fleets');
const account = () => pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const hex = (length: number) => toHex(random.bytes(length));
const maker = account();
const acme = account();
const eve = account();
const gateway = account().address;
const key = hex(32);
const heat = { title: 'heat', unit: 'Cel', kind: 'number' } as const;
const oil = { title: 'oil', unit: 'bar', kind: 'number', optional: true } as const;
const template: Template = {
  name: 'presses',
  columns: [heat],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'heat', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};
const offer = { key, template, terms: null, machinesMax: 2 };
const names = { invitee: 'Acme', from: 'Maker', network: 'the network file' };
const invitation = signInvitation(maker, offer, names);
const { fleet } = invitation;
const failure = (code: string) => expect.objectContaining({ code });

const machine = (name: string, listingId = hex(32)): OfferedMachine => ({
  name,
  state: 'running',
  share: { shareId: hex(8), key: hex(32), listingId, secret: hex(32), fromMs: null },
  answered: 1,
  declined: [],
});

describe('the file', () => {
  test('can be read with or without an admission, and also serves to join the network', () => {
    const admission = { secret: hex(32), authority: hex(20), expiresAtMs: 1 };
    const text = fleetInvitationText({ ...invitation, admission });
    expect(readFleetInvitation(text)).toMatchObject({ ...names, template, admission });
    expect(readJoiningFile(text)).toMatchObject({ kind: 'fleet', ...names, admission });
    expect(() => readInvitation(text)).toThrow('does not share any data');
  });

  test.each([
    { network: 'another network' },
    { invitee: 'Eve' },
    { from: undefined },
    { fleet: { ...fleet, key: hex(32) } },
    { fleet: { ...fleet, boxKey: hex(32) } },
    { fleet: { ...fleet, maker: eve.address } },
    { fleet: { ...fleet, terms: 'None.' } },
    { fleet: { ...fleet, machinesMax: 3 } },
    { fleet: { ...fleet, template: { ...fleet.template, name: 'other' } } },
  ])('refuses edit %#', (edit) => {
    expect(() => readFleetInvitation(fleetInvitationText({ ...invitation, ...edit }))).toThrow(failure('INVITATION_FALSE'));
  });

  test('has another code if somebody else signs it', () => {
    const code = makerCode(maker.address);
    const forged = readFleetInvitation(fleetInvitationText(signInvitation(eve, offer, names)));
    expect(code).toMatch(/^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/);
    expect(() => requireMakerCode(fleet.maker, code.toLowerCase().replaceAll('-', ' '))).not.toThrow();
    expect(() => requireMakerCode(forged.fleet.maker, code)).toThrow(failure('INVITATION_CODE_DIFFERS'));
    expect(() => requireMakerCode(fleet.maker, undefined)).toThrow(failure('INVITATION_CODE_NEEDED'));
  });

  test('refuses a signed template that chooses a source', () => {
    const choosing = signInvitation(maker, { ...offer, template: { ...template, source: 'hall' } as Template }, names);
    expect(() => readFleetInvitation(fleetInvitationText(choosing))).toThrow(failure('TEMPLATE_INVALID'));
  });

  test('gives each customer of each fleet its own first key', () => {
    const tableId = hex(32);
    const keys = [firstKeyOf(maker, tableId, 'Acme'), firstKeyOf(maker, tableId, 'Birch'), firstKeyOf(maker, hex(32), 'Acme')];
    expect(new Set([...keys, firstKeyOf(maker, tableId, 'ACME')])).toEqual(new Set(keys));
    expect(new Set(keys).size).toBe(3);
  });

  test("a customer's authorization of a delegate is valid only for that delegate, invitation key and maker", () => {
    const mandate = signFleetMandate(acme, fleet, gateway);
    expect(customerOf(fleet, gateway, mandate)).toBe(acme.address);
    expect(customerOf(fleet, eve.address, mandate)).not.toBe(acme.address);
    expect(customerOf({ ...fleet, key: hex(32) }, gateway, mandate)).not.toBe(acme.address);
    expect(customerOf({ ...fleet, maker: eve.address }, gateway, mandate)).not.toBe(acme.address);
    expect(customerOf(fleet, gateway, `0x${'00'.repeat(65)}`)).toBe(gateway);
  });
});

const answer: MakerLetter = {
  version: 1,
  bound: acme.address,
  secondUses: [],
  isWithdrawn: false,
  template,
  machinesMax: 2,
  decisions: [],
};

describe('letters', () => {
  const letter: CustomerLetter = { version: 1, machines: [machine('press1')] };

  test("a customer's letter can be decrypted only by the maker, and only with its author's address", async () => {
    const box = await sealCustomerLetter(random, fleet, acme.address, letter);
    expect(await openCustomerLetter(maker, key, acme.address, box)).toEqual(letter);
    expect(await openCustomerLetter(maker, key, eve.address, box)).toBeNull();
    expect(await openCustomerLetter({ ...eve, address: maker.address }, key, acme.address, box)).toBeNull();
    expect(await openCustomerLetter(maker, key, acme.address, new Uint8Array(80).fill(9))).toBeNull();
  });

  test("the maker's letter can be decrypted only with the key in the invitation", async () => {
    const box = await sealMakerLetter(random, fleet, answer);
    expect([await openMakerLetter(fleet, box), await openMakerLetter({ ...fleet, key: hex(32) }, box)]).toEqual([answer, null]);
  });

  test('a machine name must be short, and must not contain a slash or invisible characters', () => {
    expect(['press 1', 'Presse-ä', '', ' a', 'a/b', 'a\nb', 'a\u202e', 'a\u3164', 'a\ud800', 'a'.repeat(25)].filter(isMachineName)).toEqual(
      ['press 1', 'Presse-ä'],
    );
  });

  test('a later letter can only append optional columns to the template, and cannot undo a withdrawal', () => {
    const adopted = (change: Partial<Template>) => adoptLetter(answer, { ...answer, template: { ...template, ...change } }).template;
    expect(adopted({ columns: [heat, oil] }).columns).toEqual([heat, oil]);
    const refused: Partial<Template>[] = [
      { columns: [heat, { ...heat, title: 'recipe' }] },
      { columns: [oil, heat] },
      { columns: [{ ...heat, unit: 'K' }, oil] },
      { cadence: { ...template.cadence, periodSeconds: 900 } },
      { recordWithinSeconds: 3600 },
    ];
    expect(refused.map(adopted)).toEqual(refused.map(() => template));
    expect(adoptLetter({ ...answer, isWithdrawn: true }, answer).isWithdrawn).toBe(true);
  });
});

describe('rules', () => {
  const unbound = { bound: null, secondUses: [] };

  test('an invitation belongs permanently to the first pseudonym that uses it', () => {
    const bound = bind(unbound, [acme.address, acme.address]);
    const tried = bind(bound, [eve.address]);
    expect([bind(unbound, []), bound]).toEqual([unbound, { bound: acme.address, secondUses: [] }]);
    expect(tried).toEqual({ bound: acme.address, secondUses: [eve.address] });
    expect([isShutOut(unbound, eve.address), isShutOut(tried, acme.address), isShutOut(tried, eve.address)]).toEqual([false, false, true]);
  });

  test('if two pseudonyms use an invitation at once, neither gets it, even if the nodes later hide one', () => {
    const contested = bind(unbound, [eve.address, acme.address]);
    expect(bind(contested, [eve.address])).toEqual({ bound: null, secondUses: [eve.address, acme.address] });
    expect(isShutOut(contested, acme.address)).toBe(true);
  });

  test('a new machine is admitted only within the limit, and a known machine can continue under its name', () => {
    const listings = [hex(32), hex(32)];
    const place = { name: 'press1', listings, isRemoved: false, isHeld: false };
    const other = { ...place, name: 'press2' };
    expect(machineSlotRefusal(machine('press3'), [place, other], 2)).toBe('limit');
    expect(machineSlotRefusal(machine('press3'), [place, { ...other, isRemoved: true }], 2)).toBeNull();
    expect(machineSlotRefusal(machine('PRESS1'), [place, other], 2)).toBeNull();
    expect(machineSlotRefusal(machine('PRESS1'), [{ ...place, isRemoved: true }], 2)).toBe('removed');
    expect(machineSlotRefusal(machine('press1'), [{ ...place, isHeld: true }], 2)).toBe('name-taken');
    expect(machineSlotRefusal(machine('press1', listings[0]), [place], 2)).toBe('name-taken');
    expect(machineSlotRefusal(machine('press1'), [{ ...place, listings: Array(MACHINE_FEEDS_MAX).fill(hex(32)) }], 2)).toBe('limit');
  });

  test("a listing joins only if it is the sender's own, is free and sealed, and matches the template and terms", () => {
    const columns = [{ title: 'time', unit: '', kind: 'time' }, heat];
    const good = {
      price: '0',
      sealedData: true,
      partnersOnly: true,
      terms: null,
      ended: false,
      columns,
      feed: { cadence: template.cadence },
    };
    const refusal = (change: object, owner: Hex = acme.address) =>
      listingRefusal({ listing: { ...good, ...change } as Listing, owner }, acme.address, { template, terms: null });
    expect([refusal({}), refusal({}, eve.address), refusal({ ended: true })]).toEqual([null, 'unusable', 'unusable']);
    expect([refusal({ price: '1' }), refusal({ sealedData: undefined })]).toEqual(['not-free', 'not-sealed']);
    expect([refusal({ terms: hex(32) }), refusal({ columns: columns.slice(0, 1) })]).toEqual(['other-terms', 'misfit']);
  });
});

describe('suggestions', () => {
  const all = ['press1.t', 'press2.t', 'press2.oil', 'press3.oil', 'press3.heat'].map((name) => ({
    name,
    kind: 'number' as const,
    unit: null,
  }));
  const columns = [
    { title: 'heat', series: 'press1.t', unit: '[degF]' },
    { title: 'oil', series: null },
  ];
  const suggest = (name: string) =>
    suggestMatching([heat, oil], all, { name, source: 'hall' }, [{ name: 'press1', source: 'hall', columns }]);

  test("suggests one machine's series, units and declined columns for the next machine", () => {
    expect(suggest('press2')).toEqual([
      { title: 'heat', series: 'press2.t', unit: '[degF]', origin: 'earlier' },
      { title: 'oil', series: null, origin: 'earlier' },
    ]);
  });

  test("marks a suggested series that matches only by the maker's column title", () => {
    expect(suggest('press3')).toEqual([
      { title: 'heat', series: 'press3.heat', origin: 'name' },
      { title: 'oil', series: 'press3.oil', origin: 'name' },
    ]);
  });

  const first = { name: 'press1', source: 'hall', columns, supplyId: 'first' };
  test.each([
    ['the first machine', {}, {}, 'press1'],
    ['the machine that has answered a new column', { columns: columns.slice(0, 1) }, {}, 'press2'],
    ['the newest invitation', {}, { supplyId: 'second' }, 'press2'],
    ['a machine that has not ended', { hasEnded: true }, {}, 'press2'],
    ['a machine of the same source', { source: 'yard' }, {}, 'press2'],
    ['the first machine if all have ended', { hasEnded: true }, { hasEnded: true }, 'press1'],
  ])('a further machine follows %s', (_, ofFirst, ofLater, name) => {
    const later = ['press3', 'press2'].map((each) => ({ ...first, name: each, ...ofLater }));
    expect(modelMachine([heat, oil], 'hall', [...later, { ...first, ...ofFirst }])?.name).toBe(name);
  });
});
