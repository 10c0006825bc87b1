/** Gives a form with a budget the fleet for whose new machine it asks. */
import { createContext, useContext } from 'react';
import type { FleetView } from '../../../core/operations/fleets.ts';
import { useTexts } from '../../app/texts.ts';
import { Text } from '../../ui/index.ts';
import { usualBudget } from './budget.ts';

export const JoinedFleet = createContext<FleetView | null>(null);

/** Returns the budget of the fleet's other machines, but at least one period's price. Null if there are none. */
export function useUsualBudget(price: bigint): bigint | null {
  const usual = usualBudget(useContext(JoinedFleet)?.machines ?? []);
  return usual !== null && usual < price ? price : usual;
}

/** `budget` is that of the new machine. */
export function BudgetSum({ budget }: { readonly budget: string | null }) {
  const t = useTexts('fleets');
  const fleet = useContext(JoinedFleet);
  if (fleet === null || budget === null || fleet.budget === '0') return null;
  return <Text>{t('budget.sum', { sum: String(BigInt(fleet.budget) + BigInt(budget)) })}</Text>;
}
