/**
 * Handles a member's `network.*` operations, such as showing the connection's status or adopting a new network file (the signed list of the
 * network's services). It also handles the `ceremony.*` operations, with which members jointly create and check the keys for zero-knowledge
 * proofs. Warnings about an authority (one company's key service) are kept in memory until the user dismisses them.
 */

import { hostsAndPorts } from '../../base/hosts.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { readJoiningFile } from '../../features/fleets/rules/joining-file.ts';
import { ceremonyWatch } from '../../platform/ceremony/call-watch.ts';
import { requireValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { fetchNewerNetwork } from '../../platform/member/home/home-opening.ts';
import { ceremonyState, checkOpenCeremony, contribute } from '../../platform/member/membership/network/ceremony-contribution.ts';
import { freshnessOf, hasChainAnswered, networkStatusHandler } from '../../platform/member/membership/network/status.ts';
import type { Handlers, MemberContext, MemberHost } from '../../platform/member/work/member-context.ts';
import { testConnection } from '../../platform/network-file/connection-test.ts';
import { contributorsIn } from '../../platform/network-file/trust-view.ts';
import { verificationOf } from '../../platform/network-file/verification-view.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import type { CeremonyWatch } from '../../platform/rules/network/ceremony.ts';
import { qualityKeysForRequests } from '../../platform/rules/network/quality-keys.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { loadBacklog } from '../../trade/datasets/restore-backlog.ts';

/** Returns a callback that stores a warning about a company's authority and notifies the user interface. */
export function warnOfAuthority(warnings: MemberContext['warnings'], host: MemberHost) {
  return (company: string, warning: Sentence): void => {
    warnings.set(company, { company, warning, atMs: Date.now() });
    host.notify('changed', { topics: ['network'] });
  };
}

export function networkHandlers(member: MemberContext): Handlers<'network.' | 'ceremony.'> {
  const { openHome, warnings, host, changed, closing } = member;
  let keysProgress: ProgressView | null = null;
  const checkNewestKeys = (watch: CeremonyWatch) =>
    openHome.checkKeys(watch, openHome.network.markets.at(-1), qualityKeysForRequests(openHome.network));
  return {
    'network.status': networkStatusHandler(member),
    'network.freshness': async (_, caller) => {
      // A newcomer who still waits for access to the chain has read nothing that could be out of date.
      if (openHome.connection.awaitsAccess) return { state: 'current', checkedAtMs: null, fraction: null };
      const backlog = await loadBacklog(openHome.documents);
      const freshness = freshnessOf(openHome.index.status(), hasChainAnswered(openHome, caller));
      return backlog ? { ...freshness, restoredPercent: backlog.percent } : freshness;
    },
    'network.connection': () => openHome.connection.recentView(),
    'network.testConnection': () => testConnection(openHome.network),
    'network.verification': async (_, caller) => {
      const view = await verificationOf(openHome.index.provider);
      const isGood = (view.state === 'verified' || view.state === 'agreed') && view.liars.length === 0;
      if (!isGood || hasChainAnswered(openHome, caller)) return view;
      return { ...view, isIdle: true, summary: say`No answer of the network has been verified recently.` };
    },
    'network.resetAnchor': async ({ dropCheckpoint }) => {
      requireValidators(openHome.network);
      await openHome.index.provider.follower?.reset({ dropCheckpoint });
      changed('network');
      return {};
    },
    'network.useFile': async ({ path }, { signal }) => {
      const text = await textFile(path, say`the new network file`);
      const { name, serial, chain } = await openHome.adoptNetwork(readJoiningFile(text).network, signal);
      if (serial > openHome.network.serial) host.notify('renewed', {});
      return { name, serial, addresses: hostsAndPorts(chain.rpcUrls) };
    },
    'network.addressesToAllow': () => openHome.addresses.toAllow,
    'network.allowAddresses': async ({ addresses }, { signal }) => {
      await openHome.addresses.allow(addresses);
      if (await fetchNewerNetwork(openHome, ({ text }) => host.log(text.what), signal)) host.notify('renewed', {});
      changed('network');
      return {};
    },
    'network.proofsStopped': () => openHome.proofStop.isStopped(),
    'network.resumeProofs': async () => {
      const wasStopped = await openHome.proofStop.isStopped();
      await openHome.proofStop.resume();
      changed('network');
      return { wasStopped };
    },
    'network.dismissWarning': ({ company }) => {
      warnings.delete(company);
      changed('network');
      return {};
    },
    'network.checkKeys': async () => {
      const onProgress = (detail: Sentence, fraction: number) => {
        keysProgress = { step: 'ceremony', fraction, detail };
      };
      await checkNewestKeys({ signal: closing, onProgress }).finally(() => {
        keysProgress = null;
      });
      return {};
    },
    'network.keysProgress': () => keysProgress,
    'ceremony.get': () => ceremonyState(openHome),
    'ceremony.check': async (_, context) => {
      const watch = ceremonyWatch(context, closing);
      await openHome.checkNetwork();
      const keys = await checkNewestKeys(watch);
      const state = await ceremonyState(openHome);
      if (state.open !== null) await checkOpenCeremony(openHome, state.open, watch);
      return { ...state, keys, qualityContributors: contributorsIn(openHome.network).qualityContributors };
    },
    'ceremony.contribute': ({ name }, context) =>
      contribute(openHome, name, ceremonyWatch(context, closing)).finally(() => changed('ceremony')),
  };
}
