import { useRef, useState } from 'preact/hooks';

interface Props {
  readonly label: string;
  /** The text that the list shows while nothing is selected. */
  readonly prompt: string;
  /** The text of the button that confirms an option. */
  readonly action: string;
  readonly options: readonly string[];
  readonly choose: (option: string) => void;
}

/**
 * A drop-down list whose options are actions. A closed list reports a change for each arrow key and letter, so an option that is reached
 * that way is chosen only with Enter or a button.
 */
export const ActionSelect = ({ label, prompt, action, options, choose }: Props) => {
  const [reached, setReached] = useState('');
  const pending = options.includes(reached) ? reached : '';
  const isHandlingKey = useRef(false);
  const noteKey = (): void => {
    isHandlingKey.current = true;
    // If the key opens the list, the page receives no `keyup`.
    setTimeout(() => {
      isHandlingKey.current = false;
    });
  };
  const confirm = (option: string): void => {
    setReached('');
    if (option !== '') choose(option);
  };
  return (
    <span class="action-select">
      <select
        aria-label={label}
        value={pending}
        onKeyPress={noteKey}
        onKeyDown={(event) => {
          if (event.key === 'Escape') setReached('');
          else if (event.key !== 'Enter') noteKey();
          else if (pending !== '') {
            event.preventDefault();
            confirm(pending);
          }
        }}
        onChange={({ currentTarget }) => {
          const { value } = currentTarget;
          if (isHandlingKey.current) return setReached(value);
          // Choosing may change nothing that would render the list again.
          currentTarget.value = '';
          confirm(value);
        }}
      >
        <option value="">{prompt}</option>
        {options.map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
      {pending !== '' && (
        <button type="button" onClick={() => confirm(pending)}>
          {action}
        </button>
      )}
    </span>
  );
};
