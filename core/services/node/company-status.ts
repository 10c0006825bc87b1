/** Sorts a survey of the services by company. */
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { CompanyStatus } from '../../operations/node-status.ts';
import type { Network, NetworkNode } from '../../sharing/network-file.ts';
import { nodeUrls } from '../../sharing/nodes/urls.ts';
import type { ServiceSurvey } from './survey.ts';

type Figures = Pick<CompanyStatus, 'release' | 'height' | 'validators' | 'storage' | 'missingCopies'>;

const noFigures: Figures = { release: null, height: null, validators: null, storage: null, missingCopies: null };

/** Lists the authorities' companies, and then the nodes that are joining. */
export function companyStatuses(network: Network, survey: ServiceSurvey, ownAccount: Hex): CompanyStatus[] {
  const { nodes = [], authorities } = network;
  const members = authorities?.members ?? [];
  const isMember = (account: Hex) => members.some((member) => member.account === account);
  return [...members, ...nodes.filter(({ account }) => !isMember(account))].map(({ name, url, account }) => {
    const node = nodes.find((listed) => listed.account === account);
    const figures = node === undefined ? noFigures : figuresOf(node, network, survey);
    const company = { name, url: node?.url ?? url, isOwn: account === ownAccount, ...figures };
    const hasShare = survey.authorities.get(account);
    const isSilent = hasShare === undefined && figures.height === null && !figures.storage?.running && !figures.validators?.running;
    if (isSilent) return { ...company, state: 'offline', problems: [] };
    if (!isMember(account)) return { ...company, state: 'joining', problems: [] };
    const problems = problemsOf(figures, hasShare);
    return { ...company, state: problems.length === 0 ? 'working' : 'impaired', problems };
  });
}

function figuresOf(node: NetworkNode, network: Network, survey: ServiceSurvey): Figures {
  const endpoint = survey.endpoints.get(nodeUrls(node.url).chain);
  const validators = survey.groups.flat().filter(({ key }) => node.validators.includes(key));
  const storage = node.storage.filter((key) => network.proxies.some(({ signingKey }) => signingKey === key));
  // A storage node has counted nothing before its first round.
  const copies = storage.flatMap((key) => survey.storage.get(key) ?? []).filter(({ serial }) => serial > 0);
  return {
    release: endpoint?.release ?? null,
    height: endpoint?.height ?? null,
    validators: { running: validators.filter(({ state }) => state === 'running').length, all: validators.length },
    storage: { running: storage.filter((key) => survey.storage.has(key)).length, all: storage.length },
    missingCopies: copies.length === 0 ? null : Math.max(...copies.map(({ missing, damaged }) => missing + damaged)),
  };
}

function problemsOf({ height, validators, storage }: Figures, hasShare: boolean | undefined): CompanyStatus['problems'] {
  return [
    hasShare === undefined && say`The authority does not answer.`,
    hasShare === false && say`The authority lacks its share.`,
    validators !== null && height === null && say`The chain endpoint does not answer.`,
    validators !== null && validators.running < validators.all && say`A validator is unreachable or behind.`,
    storage !== null && storage.running < storage.all && say`A storage node does not answer.`,
  ].filter((problem) => problem !== false);
}
