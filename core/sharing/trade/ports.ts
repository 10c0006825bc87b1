/** What the workflows of version 2 ask of services, beside what version 1 asks. */
import type { Hex } from '../../base/bytes.ts';
import type { SourceContext } from '../../crypto/context.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import type { Header } from '../../crypto/scheme-algebra.ts';
import type { SignedFragment } from '../proxy-messages.ts';
import type { PkgPort, ProxyPort } from '../service-ports.ts';
import type { CataloguePage, Entry } from './catalogue.ts';

/** One proxy of a market. */
export interface SaleProxy extends Pick<ProxyPort, 'uploadCiphertext' | 'downloadCiphertext' | 'putHeader' | 'getHeader'> {
  /** Leaves a grant with this proxy's share; its receipt for the contract. The caller checks who signed it. */
  keepGrant(
    offerId: bigint,
    grant: { readonly requestId: Hex; readonly grant: Hex; readonly context: Hex; readonly shareBox: Hex },
    signal?: AbortSignal,
  ): Promise<Hex>;
  saleGrant(offerId: bigint, signal?: AbortSignal): Promise<{ grant: Uint8Array; context: Uint8Array }>;
  saleFragment(offerId: bigint, signal?: AbortSignal): Promise<SignedFragment>;
}

/** The market's proxies 1..n in order, spoken to as the pseudonym of `keys`. */
export type SaleProxies = (keys: PseudonymKeys) => readonly SaleProxy[];

export interface TradePkg extends PkgPort {
  /** The data-encryption key behind the header of an offer that is sold; what the PKG gives is checked against the header. */
  opening(keys: PseudonymKeys, offerId: bigint, header: Header, context: SourceContext): Promise<Uint8Array>;
}

/** One proxy as it keeps the catalogue and terms of use. The caller checks signatures and hashes. */
export interface CatalogueProxy {
  putEntry(entry: Entry): Promise<void>;
  cataloguePage(from: Hex): Promise<CataloguePage>;
  putTerms(text: string): Promise<void>;
  terms(hash: Hex, signal?: AbortSignal): Promise<string>;
}
