import type { ComponentChildren } from 'preact';

/** One entry of a description list (`dl`). */
export const Term = ({ label, children }: { readonly label: string; readonly children: ComponentChildren }) => (
  <div>
    <dt>{label}</dt>
    <dd>{children}</dd>
  </div>
);
