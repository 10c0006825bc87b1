/** "Join a network": asks for the network file, then creates a profile. */
import { useState } from 'react';
import { NetworkFile } from './network-file.tsx';
import { ProfileForm } from './profile-form.tsx';

export function JoinNetwork({ onDone }: { readonly onDone: () => void }) {
  const [token, setToken] = useState<string | null>(null);
  if (token === null) return <NetworkFile onAccept={setToken} />;
  return <ProfileForm network={{ file: token }} restore={false} onDone={onDone} />;
}
