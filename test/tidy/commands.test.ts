/** Holds the app and the command line together: every step of the app has a command, and both use the same table of operations. */
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { commandLine } from '../../core/cli/command-line.ts';
import { operatorOperations } from '../../core/operations/operator.ts';
import { operations } from '../../core/operations/table.ts';
import { type ChannelName, contract } from '../../electron/ipc-contract.ts';
import { projectFiles, readProjectFile } from './project.ts';

/** Each command, with the app's channels that do the same or show the same. */
const channelsOf: Readonly<Record<string, readonly ChannelName[]>> = {
  join: ['profile.create', 'profile.restore', 'file.testNetwork', 'link.admit'],
  'identity phrase': ['profile.showPhrase'],
  'share add': ['share.plan', 'share.add', 'queue.share'],
  'share save': ['share.save', 'share.networkCodes'],
  'share list': ['share.list', 'invitation.list'],
  'share confirm': ['share.confirm'],
  'share end': ['share.end'],
  'share accept': ['invitation.consent', 'link.openFile', 'link.networkFile', 'link.accept', 'link.handOver'],
  'share leave': ['invitation.remove'],
  demo: ['profile.trySample'],
  'passphrase change': ['lock.changePassphrase'],
  'clock show': ['clock.show'],
  'clock confirm': ['clock.confirm'],
  'backup save': ['backup.save', 'ownNetwork.saveBackup'],
  'backup schedule set': ['ownNetwork.setSchedule'],
  'backup schedule show': ['ownNetwork.schedule'],
  'backup schedule stop': ['ownNetwork.endSchedule'],
  'storage-node quota': ['ownNetwork.setQuotas'],
  'backup restore': ['backup.restore'],
  'network settlement': ['file.saveStatement', 'ownNetwork.settlement', 'ownNetwork.statement', 'ownNetwork.markPaid'],
  'network letterhead': ['ownNetwork.letterhead', 'ownNetwork.setLetterhead'],
  'network rate': ['ownNetwork.rates', 'ownNetwork.changeRate', 'statement.rates'],
  statement: ['statement.list', 'statement.get', 'statement.worth'],
  'request check': ['file.try', 'requirement.check'],
  'network show': ['network.file', 'file.readNetwork', 'ownNetwork.file'],
  'dataset inspect': ['file.inspect'],
  'dataset list': ['dataset.list', 'dataset.summary'],
  'dataset show': ['dataset.get', 'dataset.removedReadings'],
  'dataset save': ['dataset.save'],
  'dataset confirm-gaps': ['dataset.confirm-gaps'],
  'dataset copy': ['dataset.copyWithUnits'],
  'dataset cut': ['dataset.cut', 'dataset.contents'],
  'dataset preset list': ['preset.list'],
  'dataset preset remove': ['preset.remove'],
  'dataset watch show': ['watch.get'],
  'dataset watch start': ['watch.change', 'watch.begin'],
  'dataset watch stop': ['watch.end'],
  'dataset publish': ['dataset.publish'],
  'dataset pause': ['dataset.pause'],
  'dataset confirm-units': ['dataset.confirm-units'],
  'dataset rename': ['dataset.rename'],
  'dataset archive': ['dataset.archive'],
  'dataset delete': ['dataset.delete', 'deletion.plan', 'deletion.list'],
  'purchase delete': ['received.delete'],
  'request browse': ['requirement.open'],
  'request matches': ['requirement.matches'],
  'request wanted': ['requirement.wanted'],
  'request list': ['requirement.mine'],
  'request show': ['requirement.get'],
  'request publish': ['requirement.publish'],
  'request continue': ['requirement.continue'],
  'request discard': ['requirement.discard'],
  'request close': ['requirement.close'],
  'request reclaim': ['requirement.reclaim'],
  'request offers': ['requirement.offers'],
  'offer check': ['offer.dryRun', 'offer.contents'],
  'offer make': ['offer.make'],
  'offer continue': ['offer.continue'],
  'offer preview': ['offer.preview', 'offer.planPreview', 'offer.updatesNeeded'],
  'offer list': ['offer.list'],
  'offer earnings': ['offer.payments', 'offer.earnings'],
  'purchase fetch': ['offer.get', 'purchase.fetch', 'market.stated'],
  'offer revoke': ['offer.step'],
  'purchase accept': ['purchase.accept'],
  'purchase receive': ['purchase.receive'],
  'purchase confirm': ['purchase.confirm'],
  'purchase received': ['received.list'],
  'purchase check': ['received.check'],
  'purchase protection': ['protection.get', 'protection.check', 'protection.block'],
  'evidence save': ['evidence.plan', 'evidence.save'],
  'evidence verify': ['evidence.verify', 'evidence.export'],
  'purchase origin': ['market.origin'],
  'catalogue list': ['catalogue.list', 'listing.search'],
  'catalogue show': [
    'catalogue.own',
    'catalogue.proposal',
    'listing.get',
    'listing.preview',
    'listing.thumbnail',
    'listing.trackRecord',
    'listing.mine',
  ],
  'listing add': ['catalogue.add', 'listing.add', 'listing.suggest', 'queue.listing'],
  'listing remove': ['catalogue.remove', 'listing.end'],
  'listing approve': ['listing.approve'],
  'listing deposits': ['listing.deposits', 'listing.limitDeposits'],
  'catalogue buy': ['order.place'],
  'catalogue orders': ['order.list'],
  'catalogue cancel': ['order.cancel'],
  'source add': ['source.add'],
  'source browse': ['source.connect', 'source.browse', 'source.disconnect'],
  'source watch': ['source.watch'],
  'source rule': ['source.preview'],
  'source answer': ['source.answer'],
  'source reset': ['source.resetSeries'],
  'source continue': ['source.continueSeries'],
  'source change': ['source.change'],
  'source certificate': ['source.certificate'],
  'source list': ['source.list'],
  'source show': ['source.get', 'source.series'],
  'source token': ['source.renewToken'],
  'source remove': ['source.remove'],
  'source import': ['source.import'],
  'feed add': ['feed.add', 'feed.plan', 'file.readTemplate'],
  'feed change': ['feed.change'],
  'feed list': ['feed.list'],
  'feed show': ['feed.get', 'feed.periods'],
  'feed pause': ['feed.pause'],
  'feed resume': ['feed.resume'],
  'feed end': ['feed.end'],
  'feed approve': ['feed.approve'],
  'fleet create': ['fleet.create'],
  'fleet list': ['fleet.list'],
  'fleet show': ['fleet.get'],
  'fleet template': ['fleet.saveTemplate'],
  'fleet add': ['fleet.check', 'fleet.add', 'link.checkMachine', 'link.addMachine'],
  'fleet remove': ['fleet.remove'],
  'fleet change': ['fleet.into'],
  'fleet export': ['fleet.export'],
  'fleet dissolve': ['fleet.dissolve'],
  'fleet invite': ['customer.invite', 'customer.inviteAll', 'file.readInvitees'],
  'fleet customers': ['customer.list', 'customer.refresh'],
  'fleet withdraw': ['customer.withdraw'],
  'fleet readmit': ['customer.readmit'],
  'fleet supply': ['link.compareCode', 'link.supply', 'link.saveForGateway', 'supply.suggest', 'supply.plan', 'supply.add'],
  'fleet supplied list': ['supply.list', 'supply.refresh'],
  'fleet supplied pause': ['supply.pause'],
  'fleet supplied resume': ['supply.resume'],
  'fleet supplied end': ['supply.end'],
  'fleet supplied answer': ['supply.answer'],
  'fleet supplied confirm': ['supply.confirm'],
  'subscription add': ['subscription.add'],
  'subscription list': ['subscription.list'],
  'subscription show': ['subscription.get', 'subscription.periods'],
  'subscription change': ['subscription.change', 'subscription.into'],
  'subscription accept': ['subscription.accept'],
  'subscription export': ['subscription.export'],
  'subscription found': ['subscription.found'],
  'subscription resume': ['subscription.resume'],
  'subscription stop': ['subscription.stop'],
  view: ['viewer.describe', 'viewer.read', 'viewer.rows', 'viewer.periods', 'viewer.period', 'viewer.export'],
  'delegate create': ['profile.addGateway'],
  'delegate deliveries': ['delegate.deliveries'],
  'delegate list': ['delegate.list'],
  'delegate change': ['delegate.change'],
  'delegate end': ['delegate.end'],
  'terms show': ['terms.attached', 'terms.text'],
  'terms set': ['terms.attach'],
  'request past': ['market.requests'],
  'request prices': ['market.prices'],
  'catalogue sales': ['market.pastTrades'],
  'history list': ['activity.list'],
  'people list': ['person.list', 'person.names', 'person.confirmed'],
  'people name': ['person.name'],
  outbox: ['outbox.list'],
  'queue list': ['queue.list'],
  'queue cancel': ['queue.cancel'],
  'identity show': ['naming.list', 'identity.get', 'person.me', 'person.usesCoins'],
  'identity apply': ['identity.apply'],
  'identity enrol': ['identity.enrol'],
  'identity name': ['naming.plan', 'naming.request'],
  'identity add-role': ['profile.addRole'],
  'identity renew': ['identity.renew'],
  'identity withdraw': ['identity.withdraw'],
  status: ['network.status', 'network.freshness', 'network.dismissWarning', 'health.list'],
  'ceremony check': ['network.checkKeys', 'network.keysProgress', 'ceremony.get', 'ownNetwork.ceremony'],
  fees: ['fees.get', 'fees.setLimit'],
  'ceremony contribute': ['ceremony.contribute'],
  'dataset import': ['dataset.import'],
  'purchase save': ['received.save'],
  'request export': ['requirement.export'],
  'purchase export': ['received.export'],
  'history export': ['activity.export'],
  'network create': ['ownNetwork.create'],
  'network start': ['ownNetwork.start'],
  verify: ['ownNetwork.block', 'ownNetwork.checkBlock'],
  'network validators list': ['ownNetwork.validators'],
  'network checkpoint': ['ownNetwork.checkpoint', 'ownNetwork.publishCheckpoint'],
  'network reconcile': ['reconciliation.get', 'reconciliation.accept', 'reconciliation.useFile', 'reconciliation.dismiss'],
  'network certificates renew': ['ownNetwork.renewCertificates'],
  'network use': ['network.useFile'],
  'network anchor': ['network.verification', 'network.resetAnchor'],
  'network validators replace': ['ownNetwork.changeValidators'],
  'network misbehaviour': ['ownNetwork.misbehaviour'],
  validator: ['ownNetwork.startGroup', 'validator.start'],
  'member list': ['ownNetwork.applications'],
  'member revoke-pseudonym': ['ownNetwork.revokePseudonym'],
  'node invite': ['ownNetwork.invite', 'ownNetwork.admitsWithCoins'],
  'node invitations': ['ownNetwork.admissions'],
  'node withdraw': ['ownNetwork.withdrawAdmission'],
  'member role': ['ownNetwork.decideRole'],
  'member name': ['ownNetwork.decideName'],
  'member approve': ['ownNetwork.decide'],
  'network fund': ['ownNetwork.fund'],
  'storage-node storage show': ['ownNetwork.proxies'],
  'node up': ['ownNetwork.host', 'ownNetwork.createNode', 'ownNetwork.becomeNode'],
  'node found': ['ownNetwork.found'],
  'node add': ['ownNetwork.changeNodes'],
  'node move': ['ownNetwork.move'],
  'network health': ['ownNetwork.health'],
  'webhook show': ['health.webhook', 'ownNetwork.webhook'],
  'webhook set': ['health.changeWebhook', 'ownNetwork.changeWebhook'],
  'node status': ['ownNetwork.status'],
  'authorities init': ['ownNetwork.createAuthority', 'ownNetwork.address'],
  'authorities list': ['ownNetwork.authorities', 'ownNetwork.companies'],
  'authorities change': ['ownNetwork.changeAuthorities'],
  'authorities node': ['ownNetwork.setNode'],
  'authorities approve': ['ownNetwork.proposals', 'ownNetwork.decideProposal'],
  'node ceremony': ['ownNetwork.proposeCeremony', 'ownNetwork.plannedCeremony', 'ownNetwork.giveUpCeremony'],
  'ceremony begin': ['ownNetwork.beginCeremony'],
  'ceremony finish': ['ownNetwork.finishCeremony'],
  'ceremony cancel': ['ownNetwork.cancelCeremony'],
  'validator init': ['validator.join'],
};

/** The channels that need no command, by reason. Names that end in a dot stand for all channels that begin with them. */
const withoutCommand = {
  'the installation of the app': [
    'app.',
    'lock.',
    'profile.switch',
    'profile.rename',
    'profile.rehearsePhrase',
    'profile.replaceDelegate',
    'validator.list',
  ],
  'a command takes or writes the file itself': [
    'file.choose',
    'file.dropped',
    'file.savePicture',
    'file.show',
    'file.sample',
    'file.watched',
    'file.readValidator',
    'ownNetwork.saveFile',
    'ownNetwork.saveLogs',
    'validator.saveFile',
  ],
  'a service is stopped by a signal, and removed with its folder': [
    'ownNetwork.stop',
    'ownNetwork.stopGroup',
    'ownNetwork.remove',
    'validator.stop',
    'validator.remove',
  ],
  'only shows a table, a chart or progress': ['ownNetwork.blocks', 'ownNetwork.pace', 'ownNetwork.lastDay', 'validator.follow'],
};

const sourceOf = (folder: string) =>
  projectFiles()
    .filter((file) => file.startsWith(folder))
    .map((file) => ({ file, text: readProjectFile(file) }));

function namesIn(command: Command): string[] {
  return command.commands.flatMap((each) => [each.name(), ...namesIn(each).map((name) => `${each.name()} ${name}`)]);
}

test('every step of the app has a command', () => {
  const covered = [...Object.values(channelsOf), ...Object.values(withoutCommand)].flat();
  const isCovered = (name: string) => covered.some((each) => each === name || (each.endsWith('.') && name.startsWith(each)));
  expect(Object.keys(contract).filter((name) => !isCovered(name))).toEqual([]);
  expect(namesIn(commandLine())).toEqual(expect.arrayContaining(Object.keys(channelsOf)));
});

test("the command line calls every action of a member's program", () => {
  const source = sourceOf('core/cli/')
    .map(({ text }) => text)
    .join('');
  const actions = Object.entries(operations).flatMap(([name, { kind }]) => (kind === 'action' ? [name] : []));
  const putTogether = ['purchase.fetch', 'feed.pause', 'feed.resume', 'feed.end', 'subscription.resume', 'subscription.stop'];
  // 'ceremony.check' includes the check of the keys. `createGateway` calls 'delegate.add', and `inviteCustomers` those of customers.
  // Only the app queues and later makes shares and listings, because a command fails offline.
  expect(actions.filter((name) => !source.includes(`'${name}'`))).toEqual([
    ...putTogether,
    'customer.invite',
    'customer.save',
    'share.make',
    'delegate.add',
    'queue.share',
    'queue.listing',
    'queue.take',
    'queue.settle',
    'network.checkKeys',
  ]);
});

test("the command line calls every action of an operator's program", () => {
  const files = sourceOf('core/cli/');
  const actions = Object.entries(operatorOperations).flatMap(([name, { kind }]) => (kind === 'action' ? [name] : []));
  // `storage-node quota` works on a storage node's own folder, which has no operator.
  expect(actions.filter((name) => !files.some(({ text }) => text.includes(`'${name}'`)))).toEqual(['ownNetwork.setQuotas']);
});

test('commands reach the trade only through the table, so they work while `vouchsafe run` holds the home', () => {
  const direct =
    /^import (?!type ).*\/services\/member\/(?:work|market\/(?!shares\/lookup)|selling|buying|history|membership\/(?!delegates))/m;
  expect(sourceOf('core/cli/').flatMap(({ file, text }) => (direct.test(text) ? [file] : []))).toEqual([]);
});
