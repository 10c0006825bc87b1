/**
 * A home, the folder with the keys and data of one member or service, stores its state as named JSON documents. This file lists every kind
 * of document, and says what happens to it when a member is restored from the recovery phrase, when the network is restored from a backup,
 * and when a related record is deleted. A key is a document's name. A key that ends in a hyphen is the prefix of a family of documents, one
 * for each id. docs/reference/documents.md is generated from this file and its comments. Each kind's schema is declared beside the code
 * that uses it (see documents.ts), so a command loads only the schemas that it needs. docs/manual/glossary.md explains the terms.
 */

interface Decisions {
  /**
   * After a restore from the recovery phrase, a document is `rebuilt` by that restore, `made-again` when the program needs it,
   * or `lost`. Only a backup holds a lost document.
   */
  readonly afterPhrase: 'rebuilt' | 'made-again' | 'lost';
  /**
   * When the network is restored from a backup, the chain can lose blocks, and the home reconciles its documents with it.
   * A document is then `kept`, `removed`, or `stepped-back` to what the restored chain has.
   * The reconciliation itself writes the documents that are `rewritten`.
   */
  readonly afterNetwork: 'kept' | 'removed' | 'stepped-back' | 'rewritten';
  /**
   * These documents move into the archive when the purchase of a feed's period has finished.
   * The `record` moves last, so a record that is still there shows that the move is unfinished.
   */
  readonly inArchive?: 'record' | 'detail';
  /** Feeds add such documents with each period, so only a limited number of them stay in memory. */
  readonly isNumerous?: true;
}

interface Dependent {
  /** The family of the parent record. A document is removed with its parent only if both have the same id. */
  readonly belongsTo: 'dataset-' | 'bought-' | 'feed-' | 'listing-';
  /** What happens when that record is removed. A dataset is unused if it has no offer, part or copy that outlasts it. */
  readonly whenDeleted: 'removed' | 'removed-if-unused' | 'kept';
}

export type MemberKind = Decisions & ({ readonly belongsTo: 'home' } | Dependent);

export const memberKinds = {
  // Membership
  /** The recovery phrase or a delegate's seed, the application and the pseudonyms. */
  identity: { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'kept' },
  /** The last known state of the membership, for use offline. */
  'identity-status': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The applicant's details, for authorities that join later. */
  applicant: { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** An application that a majority of the authorities has not confirmed yet. */
  'application-unsent': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The admission from an invitation until its authority has answered, or the reason for its refusal. */
  admission: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The request for a second role. */
  'role-request': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** When the next enrolment must be renewed. */
  'next-renewal': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'removed' },
  /** How many pseudonyms have been reported to each authority. */
  'pseudonyms-reported': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'removed' },
  /** How many delegates have been reported to each authority. */
  'delegates-reported': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'removed' },
  /** The member's delegates: homes on unattended computers that each hold one of its pseudonyms. */
  delegates: { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'kept' },
  /** In a delegate's home, the member's earlier accounts. */
  predecessors: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The sum of a series of payments, such as a delegate's top-ups. Only a delegate's payouts are stepped back. */
  'payments-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'stepped-back' },
  /** The confirmed names that the member has asked for. */
  'own-names': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back' },
  /** The confirmed names of all members. */
  'confirmed-names': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** How far each storage node's list of confirmed names has been read. */
  'name-cursors': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The names that the user has given to other members. */
  people: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The names of partners' delegates, and of the partners that the profile's other home has confirmed. */
  'partner-names': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The names that senders have written into their invitations. */
  'sender-names': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },

  // The network
  /** The hashes of network files that the home accepts from another signer. */
  'network-pins': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'rewritten' },
  /** The addresses of the first network file, and the private addresses that the member has allowed. */
  'network-addresses': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** What the home has verified of the chain. Operators and services have it too. */
  'chain-trust': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'rewritten' },
  /** The blocks and nonces on which the documents rely, and whether the chain has lost blocks. */
  'chain-memory': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'rewritten' },
  /** The chain node that has taken over from a failed one. Operators have it too. */
  'chain-failover': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** A signed transaction that has not ended. Authorities have them too. */
  'outbox-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'rewritten' },
  /** The last steps that the outbox has finished. Authorities have it too. */
  'finished-steps': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'rewritten' },
  /** The most that the member pays for one transaction. */
  'fee-limit': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The member's contribution to a ceremony. */
  'contribution-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The first keys of a ceremony, which take long to compute. Operators and authorities have them too. */
  'first-keys-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** Marks a market whose keys follow from its ceremony. Operators and authorities have them too. */
  'keys-checked-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The invalid proof after which the home makes no proofs until the member agrees. */
  'faulty-key': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The proving keys for which the datasets were last prepared. */
  'keys-seen': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },

  // Background work
  /** An unfinished background job, with the user's decisions. */
  'job-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'stepped-back' },
  /** A share or listing that waits for the network, with what the owner has agreed to. */
  'queued-sale-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The problems of which the user has been notified. */
  health: { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The webhook, and the messages that wait for it. Authorities have it too. */
  webhook: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** Marks a restore that has left datasets for later. */
  'restore-backlog': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** What the last reconciliation has found, and what it must still repeat. */
  reconciliation: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'rewritten' },

  // Data
  /** A dataset's name and keys, and how far it is published. */
  'dataset-': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back', isNumerous: true },
  /** The file, columns and rows that a dataset comes from. One that is made again lacks the period and a part's source. */
  'lineage-': { belongsTo: 'dataset-', whenDeleted: 'removed-if-unused', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The number of a later version of a dataset, and the id of the first version. */
  'version-': { belongsTo: 'dataset-', whenDeleted: 'removed-if-unused', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The settings with which a dataset was imported. */
  'import-settings-': { belongsTo: 'dataset-', whenDeleted: 'removed', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The owner's tags of a dataset. Each version has its own copy. */
  'tags-': { belongsTo: 'dataset-', whenDeleted: 'removed', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A dataset's terms of use. Its parts inherit them. */
  'terms-of-': { belongsTo: 'dataset-', whenDeleted: 'removed-if-unused', afterPhrase: 'rebuilt', afterNetwork: 'kept' },
  /** The previews of a dataset that have been sent to others. Later previews of the same readings take them into account. */
  'preview-sent-': { belongsTo: 'dataset-', whenDeleted: 'removed-if-unused', afterPhrase: 'rebuilt', afterNetwork: 'kept' },
  /** Everybody who got an offer of a dataset, or of any period of a feed, even if the chain never showed that offer. */
  'offered-to-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The catalogue entry that the owner has published for a dataset, even if it was removed since. */
  'own-entry-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** Marks that the home has looked for its catalogue entries that have no note. */
  'entries-noted': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The copy that is offered in place of a dataset of version 1. */
  'renewed-': { belongsTo: 'dataset-', whenDeleted: 'removed', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The copies of a dataset that a delegate sells. */
  'copied-': { belongsTo: 'dataset-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** In a delegate's home, the member's dataset from which a copy was made. */
  'held-copy-': { belongsTo: 'dataset-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A deletion that some storage node has not confirmed. */
  'deleting-': { belongsTo: 'dataset-', whenDeleted: 'kept', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back' },
  /** A finished deletion. */
  'deleted-': { belongsTo: 'dataset-', whenDeleted: 'kept', afterPhrase: 'made-again', afterNetwork: 'stepped-back' },
  /** Since when each retired storage node has failed to confirm deletions. */
  'failing-nodes': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The earlier files with which an imported file has rows in common. */
  'shared-rows-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The user's import settings. */
  'import-presets': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The watched folder, and the files that it has seen. */
  'watched-folder': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The sources, with the keys of their journals and their logins. */
  sources: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The certificate and key with which sources appear at OPC UA servers. */
  'source-certificate': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A text of terms of use, by its hash. The storage nodes have it too. */
  'terms-text-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },

  // Selling
  /** An offer, and how far it has come. */
  'sale-': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back' },
  /** A listing's versions, approvals and shares. The phrase brings back no approval, no confirmation and no share of a feed. */
  'listing-': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back' },
  /** The preview of a listing, until a later version replaces it. */
  'listed-preview-': { belongsTo: 'listing-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** What has been sent under each share of a listing. It is kept even if a restored network loses the sales. */
  'delivered-': { belongsTo: 'listing-', whenDeleted: 'kept', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** What the maker has acknowledged of a machine's channel, and the messages that wait for that. */
  'acknowledged-': { belongsTo: 'listing-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A page of the log of the revisions that a machine has sent through its channel. */
  'sent-': { belongsTo: 'listing-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept', isNumerous: true },
  /** The readings that releases up to 0.7.0 have uploaded without a seal. */
  'unsealed-uploads': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** An accepted invitation to a fleet: its file, its machines, and the maker's newest letter. */
  'supply-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The limit for the deposits of automatic offers. */
  'deposit-limit': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A feed's source, columns and settings. */
  'feed-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'stepped-back' },
  /** A closed period, until the feed's retention removes it. */
  'period-': { belongsTo: 'feed-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept', isNumerous: true },
  /** The number of a feed's late readings. */
  'late-': { belongsTo: 'feed-', whenDeleted: 'removed', afterPhrase: 'lost', afterNetwork: 'kept' },

  // Buying
  /** The withdrawn catalogue entries, which no storage node can bring back. */
  'catalogue-taken-back': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** A request, and how far it is published. */
  'request-': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back' },
  /** The input of a request whose publication the user has not seen succeed. The same input continues that request. */
  'unreported-request-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A purchase, and how far it has come. */
  'bought-': { belongsTo: 'home', afterPhrase: 'rebuilt', afterNetwork: 'stepped-back', inArchive: 'record' },
  /** Which columns of a purchase answer its request. */
  'answer-': { belongsTo: 'bought-', whenDeleted: 'removed', afterPhrase: 'made-again', afterNetwork: 'kept', inArchive: 'detail' },
  /** What the offer of a purchase has stated. */
  'origin-': { belongsTo: 'bought-', whenDeleted: 'removed', afterPhrase: 'rebuilt', afterNetwork: 'kept', inArchive: 'detail' },
  /** The confirmed name that the owner had at payment. */
  'owner-name-': { belongsTo: 'bought-', whenDeleted: 'removed', afterPhrase: 'lost', afterNetwork: 'kept', inArchive: 'detail' },
  /** The buyer's own name and tags for received data. */
  'label-': { belongsTo: 'bought-', whenDeleted: 'removed', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The name that the buyer demands of the owner. */
  'demanded-name-': { belongsTo: 'bought-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The hash of an offer as the buyer has read it. It exposes a changed offer with the same id. */
  'read-offer-': { belongsTo: 'bought-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The terms to which the buyer has agreed, for an offer or a listing. */
  'terms-agreed-': { belongsTo: 'bought-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A purchase whose sale the network has lost. Its data stays in use, and a price stays owed. */
  'unpaid-': { belongsTo: 'bought-', whenDeleted: 'kept', afterPhrase: 'lost', afterNetwork: 'rewritten' },
  /** An order of a listed dataset. */
  'order-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'stepped-back' },
  /** A subscription's listing, limits and table. A restore finds the subscription on the chain, and the user can resume it. */
  'subscription-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'stepped-back' },
  /** An earlier version of a subscribed listing, for use offline. */
  'subscribed-version-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** A fleet's template, table and machines. */
  'fleet-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A customer's invitation to a fleet: its key, who has accepted it, and its machines. Inviting again finds a first invitation. */
  'customer-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The newest status message from one computer of a customer. */
  'machine-status-': { belongsTo: 'home', afterPhrase: 'made-again', afterNetwork: 'kept' },
  /** The limits that the maker has set for a fleet or a machine, and a machine's display name, model and serial number. */
  'machine-settings-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The alarms and the latest values of a fleet's machine. */
  'alarms-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** An accepted invitation to a share. */
  'invitation-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },

  // Version 1
  /** A purchase of version 1. */
  'purchase-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },

  // Only in homes of format 1
  /** All jobs in one document. The migration splits it. */
  agenda: { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** The uploads of the profile's other home. The migration removes it. */
  'other-home-outlets': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A copy of a request. The migration removes it. */
  'seen-request-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
  /** A confirmed overlap. The migration removes it. */
  'overlap-accepted-': { belongsTo: 'home', afterPhrase: 'lost', afterNetwork: 'kept' },
} as const satisfies Record<string, MemberKind>;

/**
 * The documents of operators and services, each with the type of home that stores it.
 * They need no restore rules, because these homes have no recovery phrase, and a network's backup restores them whole.
 */
export const serviceKinds = {
  /** The operator's keys. */
  operator: 'operator',
  /** The proposal for a founding. */
  founding: 'operator',
  /** A network file that waits for its signatures. */
  'network-draft': 'operator',
  /** The last change of the authorities. */
  'authorities-change': 'operator',
  /** An unfinished renewal of the certificates. */
  'certificate-renewal': 'operator',
  /** The starting coins that an applicant was promised. */
  'starting-coins-': 'operator',
  /** An unfinished transfer from the treasury. */
  'transfer-': 'operator',
  /** The finished transfers from the treasury to one account. */
  'transfers-to-': 'operator',
  /** An unfinished payment by a majority of the authorities. */
  'payment-': 'operator',
  /** The statements that are marked as settled. */
  settlement: 'operator',
  /** The letterhead of statements. */
  letterhead: 'operator',

  /** The authority's account, and a sole PKG's master secret. */
  'pkg-authority': 'authority',
  /** The authority's keys for messages and requests. */
  'judge-keys': 'authority',
  /** The authority's key shares. */
  'authority-shares': 'authority',
  /** An application for membership. */
  'pkg-application-': 'authority',
  /** The public half of an admission, and its use. */
  'pkg-admission-': 'authority',
  /** The auditors, who may read a closed chain. */
  'chain-readers': 'authority',
  /** The names that a member has asked for. */
  'pkg-names-': 'authority',
  /** The question which members a change of the authorities keeps. */
  'members-to-keep': 'authority',
  /** The starting coins that were announced for an applicant. */
  'announced-coins-': 'authority',
  /** The payment of starting coins that the authority has signed. */
  'signed-starting-coins-': 'authority',
  /** The first coins that an empty account has got. */
  'allowance-': 'authority',
  /** A buyer's complaint with the keys of the sold data, until the sale ends. */
  'judge-complaint-': 'authority',
  /** The verdict on a sale. */
  'verdict-': 'authority',
  /** The proposals that wait for the operator's approval. */
  'authority-approvals': 'authority',
  /** The change of the authorities that this one has proposed. */
  'authority-change': 'authority',
  /** The first network file that the authority has signed. */
  'authority-first-file': 'authority',
  /** The foundings that the authority has started. */
  'authority-foundings': 'authority',
  /** The plan of a founding of nodes. */
  'authority-founding-plan': 'authority',
  /** The network file of a founding whose contracts are deployed. */
  'authority-founding-file': 'authority',
  /** A plan to change the nodes. */
  'plan-': 'authority',
  /** The ceremony that the authority hosts. */
  'ceremony-hosted': 'authority',
  /** The keys of ceremonies that the authority has checked. */
  'ceremony-proposals': 'authority',
  /** The node's own contributions to ceremonies. */
  'ceremony-contributions': 'authority',
  /** The findings that have been sent to the webhook. */
  'announced-findings': 'authority',

  /** The storage node's keys. */
  'proxy-keys': 'storage node',
  /** The storage node's account. */
  'proxy-account': 'storage node',
  /** The bucket, with its credentials. */
  'proxy-storage': 'storage node',

  /** The validator's keys, and the id of its vote log. */
  'validator-keys': 'validator',
  /** The validators that a new one calls first. */
  'validator-seeds': 'validator',

  /** The service's TLS certificate and key. */
  certificate: 'any service',
  /** The certificate that replaces it in a renewal. */
  'next-certificate': 'any service',
  /** The TLS certificates of the node's port. */
  'node-certificates': 'front of a node',
} as const;

export type MemberKindName = keyof typeof memberKinds;
export type KindName = MemberKindName | keyof typeof serviceKinds;

/**
 * The names of the kinds whose rules match `Decision`.
 * A table that is keyed by this type fails to compile until it handles every such kind, including a new one.
 */
export type KindsWith<Decision> = { [Name in MemberKindName]: (typeof memberKinds)[Name] extends Decision ? Name : never }[MemberKindName];

/** Returns the kind of a document, or undefined if its name is not declared. */
export function kindOf(name: string): KindName | undefined {
  const isDeclared = (key: string): key is KindName => Object.hasOwn(memberKinds, key) || Object.hasOwn(serviceKinds, key);
  if (isDeclared(name)) return name;
  for (let end = name.indexOf('-'); end >= 0; end = name.indexOf('-', end + 1)) {
    const prefix = name.slice(0, end + 1);
    if (isDeclared(prefix)) return prefix;
  }
  return undefined;
}

/** Returns the decisions about a member's document, or undefined for any other name. */
export function decisionsFor(name: string): MemberKind | undefined {
  return memberKinds[kindOf(name) as MemberKindName];
}

export function memberKindsWhere(isWanted: (kind: MemberKind) => boolean): MemberKindName[] {
  return (Object.keys(memberKinds) as MemberKindName[]).filter((name) => isWanted(memberKinds[name]));
}
