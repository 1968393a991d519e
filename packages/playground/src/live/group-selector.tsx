import { useMemo } from 'preact/hooks';

interface Props {
  readonly groups: readonly string[];
  readonly group: string | undefined;
  readonly choose: (group: string) => void;
}

/** Max number of groups in a drop-down list. With more, the user types part of a name instead. */
const MAX_LISTED_GROUPS = 30;

export const GroupChoice = ({ groups, group, choose }: Props) => {
  const key = groups.join('\n');
  // Memoize the options, because the list of groups rarely changes between status updates and may have a thousand entries.
  const options = useMemo(() => groups.map((name) => <option key={name}>{name}</option>), [key]);
  if (groups.length <= MAX_LISTED_GROUPS)
    return (
      <label>
        group
        <select value={group} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          {options}
        </select>
      </label>
    );
  return (
    <label>
      group
      <input
        key={group}
        list="groups"
        placeholder={group}
        aria-label="group: type part of its name"
        onChange={({ currentTarget }) => {
          const typed = currentTarget.value.trim();
          const found = groups.find((name) => name === typed) ?? groups.find((name) => name.includes(typed));
          currentTarget.setCustomValidity(found === undefined ? `No group has “${typed}” in its name.` : '');
          if (currentTarget.reportValidity() && typed !== '' && found !== undefined) choose(found);
        }}
      />
      <datalist id="groups">{options}</datalist>
      <small>of {groups.length}</small>
    </label>
  );
};
