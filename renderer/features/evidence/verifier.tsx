/**
 * Provides the dialog that verifies an evidence file, with which an auditor checks a trade offline.
 * The menu, the search and the welcome screen open the dialog through this context. It works without a profile.
 */
import { createContext, lazy, type ReactNode, Suspense, useCallback, useContext, useState } from 'react';
import { useEvent } from '../../api/client.ts';

const VerifyDialog = lazy(() => import('./verify-dialog.tsx'));
const OpenVerifier = createContext<() => void>(() => undefined);

export const useOpenVerifier = () => useContext(OpenVerifier);

export function EvidenceVerifier({ children }: { readonly children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const open = useCallback(() => setOpen(true), []);
  useEvent('app.verifyEvidence', open);
  return (
    <OpenVerifier value={open}>
      {children}
      <Suspense>{isOpen && <VerifyDialog onClose={() => setOpen(false)} />}</Suspense>
    </OpenVerifier>
  );
}
