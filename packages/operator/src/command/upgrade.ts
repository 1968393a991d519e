import { formatList, groupsText } from '../text/format.js';
import { failure } from '../view/cli-error.js';
import { type ClusterView, type GroupView, viewOf } from '../view/cluster-view.js';
import { fetchMemberStatuses } from '../view/fetch-member-statuses.js';
import { formatBlockersOf, formatOf, PREVIOUS_FORMAT } from '../view/format-switch.js';
import { askLeaders, LEADER_TIMEOUT_MS } from './ask-leaders.js';
import type { Command } from './command-interface.js';
import { post } from './requests.js';
import { groupsIn } from './select-groups.js';

const namesOf = (groups: readonly GroupView[]): readonly string[] => groups.map(({ name }) => name);

export const upgrade: Command = {
  usage: 'upgrade',
  summary: 'switches to the newest log format at once, which rules out a rollback',
  help: `A group in log format ${PREVIOUS_FORMAT} switches by itself, once all members have run this release for an hour and no older client is connected.
This command does not wait for that, and overrides SYNOD_HOLD_FORMAT. It activates no version of your application.

  synod upgrade
  synod upgrade --group orders --yes`,
  options: ['at', 'token', 'group', 'yes', 'json', 'help'],
  words: 0,
  run: async ({ places: addresses, token, values, print, confirm }) => {
    const view = viewOf(await fetchMemberStatuses(addresses));
    const groups = groupsIn(view, values.group);
    const pending = groups.filter((group) => formatOf(group) === PREVIOUS_FORMAT);
    const older = groups.filter((group) => formatOf(group) > 0 && formatOf(group) < PREVIOUS_FORMAT);
    if (older.length > 0)
      throw failure(
        `the log format of ${groupsText(namesOf(older))} is below ${PREVIOUS_FORMAT}, or not known yet. An older format switches by itself once all members run this release: run "synod why", or select other groups with --group`,
        'OLDER_FORMAT',
      );
    requireSupport(view, pending);
    if (pending.length > 0 && !values.yes) await confirm(questionOf(view, pending));
    const places = view.nodes.flatMap(({ place }) => place ?? []);
    await askLeaders(places, view, namesOf(pending), (address, led) =>
      post(address, '/upgrade', { body: { groups: led }, token, within: LEADER_TIMEOUT_MS }),
    );
    if (values.json) print(JSON.stringify({ switched: namesOf(pending) }));
    else print(pending.length === 0 ? 'there is nothing to switch' : `switched ${groupsText(namesOf(pending))} to the newest log format`);
  },
};

const requireSupport = (view: ClusterView, groups: readonly GroupView[]): void => {
  const { withOldRelease, withFormatOption } = formatBlockersOf(view, groups);
  const remedy =
    (withOldRelease.length > 0 && `upgrade Synod on ${formatList(withOldRelease)}`) ||
    (withFormatOption.length > 0 && `remove the "format" option on ${formatList(withFormatOption)}`);
  if (remedy) throw failure(`not every member supports the newest log format: ${remedy}, and try again`, 'OLD_NODES');
};

const questionOf = ({ nodes }: ClusterView, groups: readonly GroupView[]): string => {
  const clients = [...new Set(nodes.flatMap(({ status }) => status?.formatSwitch?.oldClients ?? []))];
  const effect = `After the switch of ${groupsText(namesOf(groups))}, Synod 0.14 can no longer open the data.`;
  return clients.length === 0 ? effect : `${effect} These clients still run it, and may fail: ${formatList(clients)}.`;
};
