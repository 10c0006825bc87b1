/**
 * Creates the folder of a company that will run an authority, the service that admits members and issues keys.
 * That folder contains two homes, which are subfolders with keys and data: `operator` for the person who manages the service, and `pkg`
 * (private key generator) for the authority itself. The company joins a network later.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../base/app-error.ts';
import { fromHex, toHex } from '../../base/bytes.ts';
import { networkNameMax } from '../../base/limits.ts';
import { withoutJoiners } from '../../base/names.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore, homeExists } from '../../platform/home/home-store.ts';
import { type ListenPlan, listenSettingsOf } from '../../platform/hosting/listen-settings.ts';
import { closing } from '../../platform/hosting/open-home.ts';
import { type ListenSettings, readServiceDescription, writeServiceDescription } from '../../platform/hosting/service-description.ts';
import { addressFor } from '../../platform/http/server/http-service.ts';
import { certifyServices } from '../../platform/network-file/certificates.ts';
import { cardAddress } from '../../platform/rules/authorities/address.ts';
import { type AuthorityCard, authorityCard } from '../../platform/rules/network/network-file.ts';
import { freePorts } from '../../platform/system/free-ports.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { openOperatorKeys } from '../company/operator-keys.ts';
import { openAuthorityKeys, publicKeysOf } from './keys.ts';

/**
 * The settings of a new authority. `lock` is the passphrase or key that protects its homes.
 * If the port is 0, `createAuthorityHome` picks a free port.
 */
interface AuthorityPlan extends ListenPlan {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly name: string;
}

/**
 * Creates the folder, and returns the authority's card (name, URL and public keys). A repeated call returns the same card.
 * @throws AppError `AUTHORITY_PLAN_INVALID`, `HOME_*`, `SERVICE_*`
 */
export async function createAuthorityHome(plan: AuthorityPlan): Promise<{ card: AuthorityCard; address: string }> {
  const { home } = plan;
  const name = withoutJoiners(plan.name);
  if (!authorityCard.shape.name.safeParse(name).success || name !== name.trim())
    throw planInvalid(say`The name of a company must be one line of 1 to ${networkNameMax} characters.`);
  if (await HomeStore.exists(home)) throw homeExists(home);
  const known = await storedAuthority(home);
  if (known === undefined && (hasJoined(home) || existsSync(join(home, 'pkg', 'service.json'))))
    throw planInvalid(say`There is a network in ${home} already.`);
  const port = plan.port === 0 ? (known?.listen.port ?? ((await freePorts(1))[0] as number)) : plan.port;
  const listen = listenSettingsOf({ ...plan, port }, 'AUTHORITY_PLAN_INVALID');
  if (known !== undefined && !(known.card.name === name && isDeepStrictEqual(known.listen, listen)))
    throw planInvalid(say`${home} already holds the authority of ${known.card.name} at ${known.card.url}, with other settings.`);
  const card = known?.card ?? (await createHomes({ ...plan, name }, listen));
  return { card, address: cardAddress(card) };
}

/**
 * Returns the address of the authority in `home`.
 * Returns null if `home` stores no card. This is the case for an authority that was created together with its network.
 */
export async function addressOf(home: string): Promise<string | null> {
  const known = await storedAuthority(home);
  return known === undefined ? null : cardAddress(known.card);
}

export function hasJoined(home: string): boolean {
  return existsSync(join(home, 'network.json'));
}

export async function storedAuthority(home: string): Promise<{ card: AuthorityCard; listen: ListenSettings } | undefined> {
  const pkg = join(home, 'pkg');
  if (!existsSync(join(pkg, 'service.json'))) return undefined;
  const description = await readServiceDescription(pkg);
  return description.service === 'pkg' && description.card ? { card: description.card, listen: description.listen } : undefined;
}

async function createHomes({ home, lock, name }: AuthorityPlan, listen: ListenSettings): Promise<AuthorityCard> {
  const { decisionKey } = await closing(await HomeStore.openOrCreate(join(home, 'operator'), lock), openOperatorKeys);
  return closing(await HomeStore.openOrCreate(join(home, 'pkg'), lock), async (store) => {
    const keys = publicKeysOf(await openAuthorityKeys(homeDocuments(store), systemRandom));
    const url = addressFor(listen);
    const trusted = listen.tls === 'sealed' ? { authority: await certifyServices([store], new URL(url).hostname) } : {};
    const card = { name, url, ...keys, ...trusted };
    const operatorKey = toHex(requestKeyFrom(fromHex(decisionKey)).publicKey);
    // Write `service.json` last, because it marks the home as complete.
    await writeServiceDescription(store.folder, { version: 1, service: 'pkg', listen, operatorKey, card });
    return card;
  });
}

function planInvalid(what: Sentence): AppError {
  return new AppError('AUTHORITY_PLAN_INVALID', {
    what,
    consequence: 'Nothing was created.',
    remedy: 'Correct the settings and try again.',
  });
}
