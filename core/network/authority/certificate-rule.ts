/**
 * The network file names the certificate authority (CA) that clients trust for TLS. If a company proposes a file with a new CA, this rule
 * decides what our own service does. It refuses a file that changes anything else, and otherwise asks its operator for approval.
 */
import { X509Certificate } from 'node:crypto';
import { listed, say } from '../../base/sentence.ts';
import { issuerCode, lacksCheckpoint } from '../../platform/rules/network/network-certificates.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import type { AuthorityContext } from './context.ts';
import { changesOnly } from './file-change.ts';
import type { Ruling } from './signatures.ts';

export function ruleOnCertificates(known: Pick<AuthorityContext['followed'], 'network' | 'text'>, text: string): Ruling {
  const { authority } = readNetworkFile(text).network;
  const keepsHost = authority !== undefined && authority.host === known.network.authority?.host;
  if (!keepsHost || !isRootCertificate(authority.certificate) || !changesOnly(known.text, text, { authority }))
    return { kind: 'refuse', reason: say`the proposed network file may only replace the root certificate of the same host` };
  if (lacksCheckpoint(known.network))
    return { kind: 'refuse', reason: say`the network file needs a checkpoint before it gets new certificates` };
  const sentences = [
    say`Replace the TLS certificates of the network's services on ${authority.host}.`,
    // The operator must compare the code, because any company could propose a CA of its own, and then pose as that host.
    say`Before you approve, call the company that runs this host. Check that it sees the code ${issuerCode(authority)}.`,
  ];
  return { kind: 'ask', words: listed(sentences, ' ') };
}

function isRootCertificate(pem: string): boolean {
  try {
    const certificate = new X509Certificate(pem);
    return certificate.ca && certificate.verify(certificate.publicKey);
  } catch {
    return false; // The text is no certificate.
  }
}
