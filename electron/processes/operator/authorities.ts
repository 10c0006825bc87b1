/** Handles the operator's calls about the company's own authority, the list of authorities and the ceremony. */

import { join } from 'node:path';
import type { AuthorityOperatorClient } from '../../../core/adapters/http/clients/authority.ts';
import { loopbackHosts } from '../../../core/adapters/http/server/http-service.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { cardAt } from '../../../core/services/authority/cards.ts';
import { addressOf, createAuthorityHome, hasJoined } from '../../../core/services/authority/home.ts';
import { ownNodeOf, setOwnNode } from '../../../core/services/authority/own-node.ts';
import { knownBackups } from '../../../core/services/authority/pkg/backups.ts';
import { ceremonyWatch } from '../../../core/services/ceremony/call-watch.ts';
import { findCeremony } from '../../../core/services/ceremony/hosts.ts';
import type { CeremonyOperator } from '../../../core/services/ceremony/operator.ts';
import type { CallContext } from '../../../core/services/hosting/link.ts';
import { networkIn } from '../../../core/services/network/renewal.ts';
import { changeAuthorities, completeChange } from '../../../core/services/operator/changes/authorities.ts';
import { needsSplit, splitPkg } from '../../../core/services/operator/changes/pkg-split.ts';
import { surveyAuthorities } from '../../../core/services/operator/inspection/authorities.ts';
import { openOwnAuthority } from '../../../core/services/operator/operator.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import type { AuthoritiesView } from '../../views.ts';
import { type Operating, retried } from './context.ts';

/** Returns the handlers for the company's own authority. They also work before the authority has joined a network. */
export function ownAuthorityHandlers({ home, lock, operator, changed }: Operating) {
  let client: AuthorityOperatorClient | undefined;
  const own = async () => {
    client ??= await (hasJoined(home)
      ? operator.use(async ({ authority }) => authority)
      : operator.whileClosed(() => openOwnAuthority(home, lock)));
    return client;
  };
  return {
    createAuthority: async ({ name, host, port }: RequestOf<'ownNetwork.createAuthority'>) => {
      await createAuthorityHome({ home, lock, name, port, reach: loopbackHosts.includes(host) ? undefined : { host } });
    },
    setNode: ({ url }: Pick<RequestOf<'ownNetwork.setNode'>, 'url'>) => setOwnNode(home, url).finally(changed),
    'ownNetwork.address': () => addressOf(home),
    'ownNetwork.proposals': async () => (await own()).approvals(),
    'ownNetwork.decideProposal': async ({ id, outcome }: RequestOf<'ownNetwork.decideProposal'>) => {
      await (await own()).decide(id as Hex, outcome).finally(changed);
      return {};
    },
  };
}

/**
 * Returns the handlers for the list of authorities. The main process calls `followNetwork` after the network starts and after the app is
 * unlocked. It also calls `followNetwork` when the authority has a new network file.
 */
export function authoritiesHandlers(operating: Operating) {
  const { home, lock, operator, changed, signal } = operating;
  const mustSplit = async () => needsSplit((await networkIn(home)).network);
  let followed = 1;
  return {
    followNetwork: retried(operating, 'following the network file', async () => {
      const { serial } = (await networkIn(join(home, 'pkg'))).network;
      if (serial === followed) return;
      await operator.whileClosed(() => completeChange(home, lock, signal));
      followed = serial;
      changed();
    }),
    'ownNetwork.authorities': async (): Promise<AuthoritiesView> => {
      const { members, ...survey } = await surveyAuthorities(home);
      const wholeBackups = (await knownBackups(join(home, 'pkg'))).map(({ path }) => path);
      return { ...survey, members: [...members], needsSplit: await mustSplit(), ownNode: await ownNodeOf(home), wholeBackups };
    },
    'ownNetwork.companies': ({ addresses }: RequestOf<'ownNetwork.companies'>) =>
      Promise.all(addresses.map(async (address) => (await cardAt(address, signal)).name)),
    'ownNetwork.changeAuthorities': async ({ change }: RequestOf<'ownNetwork.changeAuthorities'>, { onProgress }: CallContext) => {
      onProgress({ step: 'change-authorities', fraction: null });
      const apply: typeof changeAuthorities = (await mustSplit()) ? splitPkg : changeAuthorities;
      const propose = () => operator.whileClosed(() => apply(home, lock, change, signal)).finally(changed);
      const first = await propose();
      // An earlier renewal of the authorities' shares may have finished in the background. In that case, the first `propose` only reports
      // the result of the earlier renewal. A second `propose` is then needed to start the new renewal.
      const { faulty } = change.renew && !first.isNew ? await propose() : first;
      return { faulty };
    },
  };
}

export function ceremonyHandlers({ home, operator, changed, signal }: Operating) {
  const changing = async (work: (ceremony: CeremonyOperator) => Promise<unknown>) => {
    await operator.use(({ ceremony }) => work(ceremony)).finally(changed);
    return {};
  };
  return {
    'ownNetwork.ceremony': async () => (await findCeremony((await networkIn(home)).network))?.open ?? null,
    'ownNetwork.beginCeremony': ({ path }: { readonly path?: string }, context: CallContext) =>
      changing((ceremony) => ceremony.begin({ file: path }, ceremonyWatch(context, signal))),
    'ownNetwork.finishCeremony': (_: unknown, context: CallContext) =>
      changing((ceremony) => ceremony.finish(ceremonyWatch(context, signal))),
    'ownNetwork.cancelCeremony': () => changing((ceremony) => ceremony.cancel()),
  };
}
