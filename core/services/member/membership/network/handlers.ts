/**
 * Handles a member's `network.*` operations, such as showing the connection's status or adopting a new network file.
 * It also handles the `ceremony.*` operations, with which members jointly create and check the keys for zero-knowledge proofs.
 * Warnings about an authority (one company's key service) are kept in memory until the user dismisses them.
 */

import { requireValidators } from '../../../../adapters/chain/epoch-reader.ts';
import { textFile } from '../../../../adapters/system/text-file.ts';
import { hostsAndPorts } from '../../../../base/hosts.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { ProgressView } from '../../../../operations/shapes.ts';
import { readJoiningFile } from '../../../../sharing/joining-file.ts';
import { ceremonyWatch } from '../../../ceremony/call-watch.ts';
import { verificationOf } from '../../../network/verification-view.ts';
import { loadBacklog } from '../../data/datasets/restore-backlog.ts';
import type { Handlers, Member, MemberHost } from '../../work/member.ts';
import { ceremonyState, checkOpenCeremony, contribute } from './ceremony-contribution.ts';
import { freshnessOf, hasChainAnswered, networkStatusHandler } from './status.ts';

/** Returns a callback that stores a warning about a company's authority and notifies the windows. */
export function warnOfAuthority(warnings: Member['warnings'], host: MemberHost) {
  return (company: string, warning: Sentence): void => {
    warnings.set(company, { company, warning, atMs: Date.now() });
    host.notify('changed', { topics: ['network'] });
  };
}

export function networkHandlers(member: Member): Handlers<'network.' | 'ceremony.'> {
  const { participant, warnings, host, changed, closing } = member;
  let keysProgress: ProgressView | null = null;
  return {
    'network.status': networkStatusHandler(member),
    'network.freshness': async (_, caller) => {
      // A newcomer who still waits for access to the chain has read nothing that could be out of date.
      if (participant.connection.awaitsAccess) return { state: 'current', checkedAtMs: null, fraction: null };
      const backlog = await loadBacklog(participant.documents);
      const freshness = freshnessOf(participant.index.status(), hasChainAnswered(participant, caller));
      return backlog ? { ...freshness, restoredPercent: backlog.percent } : freshness;
    },
    'network.connection': () => participant.connection.recentView(),
    'network.verification': async (_, caller) => {
      const view = await verificationOf(participant.index.provider);
      const isGood = (view.state === 'verified' || view.state === 'agreed') && view.liars.length === 0;
      if (!isGood || hasChainAnswered(participant, caller)) return view;
      return { ...view, isIdle: true, summary: say`No answer of the network has been verified recently.` };
    },
    'network.resetAnchor': async ({ dropCheckpoint }) => {
      requireValidators(participant.network);
      await participant.index.provider.follower?.reset({ dropCheckpoint });
      changed('network');
      return {};
    },
    'network.useFile': async ({ path }, { signal }) => {
      const text = await textFile(path, say`the new network file`);
      const { name, serial, chain } = await participant.adoptNetwork(readJoiningFile(text).network, signal);
      if (serial > participant.network.serial) host.notify('renewed', {});
      return { name, serial, addresses: hostsAndPorts(chain.rpcUrls) };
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
      await participant.checkKeys({ signal: closing, onProgress }).finally(() => {
        keysProgress = null;
      });
      return {};
    },
    'network.keysProgress': () => keysProgress,
    'ceremony.get': () => ceremonyState(participant),
    'ceremony.check': async (_, context) => {
      const watch = ceremonyWatch(context, closing);
      await participant.checkNetwork();
      const keys = await participant.checkKeys(watch);
      const state = await ceremonyState(participant);
      if (state.open !== null) await checkOpenCeremony(participant, state.open, watch);
      return { ...state, keys };
    },
    'ceremony.contribute': ({ name }, context) =>
      contribute(participant, name, ceremonyWatch(context, closing)).finally(() => changed('ceremony')),
  };
}
