/**
 * Summarises a health survey of the network's services for each company that runs the network: whether it is working, impaired, joining or
 * offline, with its problems and figures such as its running validators.
 */
import type { Hex } from '../../base/bytes.ts';
import type { Network, NetworkNode } from '../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../platform/rules/nodes/urls.ts';
import type { CompanyStatus } from '../operations/node-status.ts';
import { type Abilities, abilitiesOf, everyService, type Service, type ServiceSurvey } from './abilities.ts';
import { mayWork, works } from './capacity.ts';
import { serviceFindings } from './verdict.ts';

type Figures = Pick<CompanyStatus, 'release' | 'height' | 'validators' | 'storage' | 'missingCopies'>;

const noFigures: Figures = { release: null, height: null, validators: null, storage: null, missingCopies: null };

/** Lists the authorities' companies, and then the nodes that are joining. */
export function companyStatuses(network: Network, survey: ServiceSurvey, ownAccount: Hex): CompanyStatus[] {
  const { nodes = [], authorities } = network;
  const members = authorities?.members ?? [];
  const isMember = (account: Hex) => members.some((member) => member.account === account);
  const abilities = abilitiesOf(network, survey);
  const warnings = serviceFindings(abilities).filter(({ severity }) => severity === 'warning');
  return [...members, ...nodes.filter(({ account }) => !isMember(account))].map(({ name, url, account }) => {
    const node = nodes.find((listed) => listed.account === account);
    const figures = node === undefined ? noFigures : figuresOf(node, abilities, survey);
    const isOfCompany = ({ company }: Pick<Service, 'company'>) => company === name || (company === null && members.length === 1);
    const isConfirmed = isMember(account) && everyService(abilities).filter(isOfCompany).every(works);
    const company = { name, url: node?.url ?? url, isOwn: account === ownAccount, isConfirmed, ...figures };
    const answers =
      survey.authorities.has(account) || survey.otherProtocols?.has(account) || node?.storage.some((key) => survey.storage.has(key));
    if (!answers && figures.height === null && !figures.validators?.running) return { ...company, state: 'offline', problems: [] };
    if (!isMember(account)) return { ...company, state: 'joining', problems: [] };
    const findings = warnings.filter(isOfCompany);
    return { ...company, state: findings.length === 0 ? 'working' : 'impaired', problems: findings.map(({ what }) => what) };
  });
}

function figuresOf(node: NetworkNode, { groups, storage }: Abilities, survey: ServiceSurvey): Figures {
  const endpoint = survey.endpoints.get(nodeUrls(node.url).chain);
  const count = (services: readonly Service[]) => {
    const own = services.filter(({ company }) => company === node.name);
    return { running: own.filter(mayWork).length, all: own.length };
  };
  // Ignore storage nodes that have not finished their first round of replication, because they have counted nothing yet.
  const copies = node.storage.flatMap((key) => survey.storage.get(key) ?? []).filter(({ serial }) => serial > 0);
  const missingCopies = Math.max(0, ...copies.map(({ missing, damaged }) => missing + damaged));
  // The count of missing copies is complete only if the company's storage nodes could read the inventory of every working storage node.
  const isComplete = copies.every(({ unread }) => !storage.filter(mayWork).some(({ key }) => unread.includes(key as Hex)));
  return {
    release: endpoint?.release ?? null,
    height: endpoint?.height ?? null,
    validators: count(groups.flat()),
    storage: count(storage),
    missingCopies: missingCopies > 0 || (copies.length > 0 && isComplete) ? missingCopies : null,
  };
}
