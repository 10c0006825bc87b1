/** The shares that begin and end within a run. The fleet's buyer is their partner. */
import { readFileSync } from 'node:fs';
import type { Hex } from '../../../core/base/bytes.ts';
import { grantOf } from '../../../core/features/delegates/grant.ts';
import { newestListing } from '../../../core/features/listings/listing-records.ts';
import { requireListing } from '../../../core/features/listings/selling/own-listings.ts';
import type { ShareChoice } from '../../../core/features/shares/operations/shares.ts';
import { Computer } from './computer.ts';
import { COIN } from './network.ts';
import type { GivenShare, Owner } from './people.ts';
import { addDelegate, type Context, command, type Event, event, type Steps, waitFor } from './steps.ts';
import { startOfDay, today } from './time.ts';
import type { World } from './world.ts';

const owners = (world: World): readonly Owner[] => world.owners;
const partnerOf = (world: World): Computer => world.buyers[0];
const datasetOf = ({ dataset }: Owner): ShareChoice => ({ datasetId: dataset.datasetId });
const feedOf = ({ feed }: Owner): ShareChoice => ({ feed: feed.name });

export const shareEvents: Readonly<Record<string, Event>> = {
  'shared-dataset': event(owners, (owner, context) => playShare(owner, datasetOf(owner), context)),

  'shared-feed': event(owners, (owner, context) => playShare(owner, feedOf(owner), context)),

  'priced-share': event(owners, (owner, context) => playShare(owner, { ...datasetOf(owner), price: String(COIN / 10n) }, context)),

  'share-for-gateway': { ...event(owners, playGateway), occupies: (world) => [partnerOf(world)] },

  /** Only the owner of the lasting share has a sealed feed that goes on after the end. */
  'silent-partner': {
    ...event((world) => [world.lastingShare.owner], playSilentPartner),
    occupies: (world) => [partnerOf(world)],
  },
};

interface Invited {
  readonly owner: Owner;
  readonly given: GivenShare;
  readonly feed: string | null;
  /** The request for `invitation.accept`. */
  readonly acceptance: { readonly invitation: string; readonly price?: string | undefined };
}

async function* playShare(owner: Owner, choice: ShareChoice, context: Context): Steps {
  const { world } = context;
  const invited = yield* invite(owner, choice, context);
  // The plant's buyer gets the invitation too. A subscription without deliveries would alarm it.
  if (invited.feed === null) yield* waitFor(context, 'the stranger asks', async () => (await accept(world.plant.buyer, invited)).code);
  yield* deliver(invited, partnerOf(world), context);
}

/** The partner signs the invitation over to its delegate, which runs on a computer of its own. */
async function* playGateway(owner: Owner, context: Context): Steps {
  const { world, note } = context;
  const partner = partnerOf(world);
  const { number, address } = partner.delegate ?? (yield* addDelegate(partner, context));
  const invited = yield* invite(owner, feedOf(owner), context);
  const { invitation } = yield* command(context, async () => {
    const { shareId } = await partner.call('invitation.accept', { ...invited.acceptance, viaDelegate: true });
    return partner.call('invitation.handOver', { shareId, delegate: address });
  });

  const gateway = new Computer(`gateway-${today()}`, world);
  await gateway.becomeDelegate(await grantOf((await partner.member()).openHome, number));
  world.gateways.push(gateway);
  note(`delivers to ${gateway.name}`);
  yield* deliver({ ...invited, acceptance: { invitation } }, gateway, context);
  await gateway.stop();
  yield* command(context, () => partner.call('invitation.remove', { shareId: invited.given.shareId }));
}

/** The judges must pay the partner's last purchase. Its request stays open, because it does not hear of the end. */
async function* playSilentPartner(owner: Owner, context: Context): Steps {
  const partner = partnerOf(context.world);
  // On the day after the machine's run, the partner has nothing else to buy.
  yield* waitFor(context, 'the machine has run', async () => owner.owedDays.at(-1) === today() - 2);
  const invited = yield* invite(owner, feedOf(owner), context, today() - 2);
  yield* confirm(invited, partner, context);
  context.note(`will lose touch with ${partner.name} after its next transaction`);
  partner.link.transactionsLeft = 1;
  yield 2;
  yield* end(invited, context);
  yield 7;
  partner.link.transactionsLeft = Infinity;
  yield* tidyUp(invited, partner, context);
}

async function* invite(owner: Owner, choice: ShareChoice, context: Context, firstDay = today() - 1): AsyncGenerator<number, Invited> {
  const { name } = partnerOf(context.world);
  const path = `${owner.home}.vouchsafe-share`;
  const isFree = choice.price === undefined;
  const fromMs = choice.feed === undefined ? undefined : startOfDay(firstDay);
  const { shareId, listingId, kind, feed } = yield* command(context, () =>
    owner.call('share.add', { ...choice, fromMs, with: name, path }),
  );

  const { datasetId } = newestListing(await requireListing((await owner.member()).openHome, listingId as Hex));
  const given: GivenShare = { shareId, listingId: listingId as Hex, datasetId, firstDay, isFree };
  owner.shares.push(given);
  context.note(`shares its ${kind} with ${name}, ${isFree ? 'free' : 'with a price'}`);
  return { owner, given, feed, acceptance: { invitation: readFileSync(path, 'utf8'), price: choice.price } };
}

/** The partner accepts the invitation each day, because it may lose its home meanwhile. */
const accept = ({ call }: Computer, { acceptance }: Invited) => call('invitation.accept', acceptance);

async function* deliver(invited: Invited, partner: Computer, context: Context): Steps {
  yield* confirm(invited, partner, context);
  yield* waitFor(context, 'the partner gets data', async () => (await accept(partner, invited)).delivered > 0);
  yield* end(invited, context);
  yield* tidyUp(invited, partner, context);
}

async function* confirm(invited: Invited, partner: Computer, context: Context): Steps {
  const { owner, given } = invited;
  const code = yield* waitFor(context, 'the partner asks', async () => (await accept(partner, invited)).code);
  given.partner = partner.address;
  yield* command(context, () => owner.call('share.confirm', { shareId: given.shareId, code, sinceBackup: true }));
}

async function* end({ owner, given }: Invited, context: Context): Steps {
  context.note('ends the share');
  yield* waitFor(context, 'the share ends', async () => (await owner.call('share.end', { shareId: given.shareId })).state === 'ended');
  given.endBlock = await context.world.network.index.provider.getBlockNumber();
}

async function* tidyUp(invited: Invited, partner: Computer, context: Context): Steps {
  const { owner, given, feed } = invited;
  yield* waitFor(context, 'the partner hears of the end', async () => (await accept(partner, invited)).state === 'ended');
  if (feed === null || given.listingId === context.world.lastingShare.given.listingId) return;
  yield* command(context, () => owner.call('feed.end', { name: feed }));
}
