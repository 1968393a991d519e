/** The names on the first page of the API reference that have no page of their own, as `[entry point, name, summary]` by topic. */
export const OTHER_NAMES = {
  'Nodes and clusters': [
    ['synod', 'RunningNode', 'a started node, with `of`, `status`, `members`, `backup` and `stop`.'],
    ['synod', 'NodeStatus', 'the state of a node and of its groups.'],
    ['synod', 'NodeEvent', 'an event of `node.events$`.'],
    ['synod', 'ofEvent', 'selects events of `node.events$` by name, and types their fields.'],
    ['synod', 'clientToken', 'returns the Inversify token of a client.'],
    ['synod/run', 'sendEvents', 'sends an Observable or a history to a page, as server-sent events.'],
    ['synod/run', 'httpStatus', 'returns the HTTP status of an error.'],
  ],
  'Replicated state': [
    ['synod', 'watch$', 'emits the result of a read, now and after changes.'],
    ['synod', 'CommandContext', 'the time and the randomness that a command may use.'],
    ['synod', 'StateMachine', 'the interface of a custom state machine.'],
    ['synod', 'RefusedError', 'the call had no effect.'],
    ['synod', 'UnknownOutcomeError', 'the call may have taken effect, and can be retried safely.'],
    ['synod/core/testing', 'testValue', 'runs a replicated value without a node, for unit tests.'],
  ],
  Transports: [['synod', 'MemoryNetwork', 'connects the nodes that use `memoryTransport`.']],
  'Durable actors, SQLite and locks': [
    ['synod/durable-actors', 'DurableActor', 'the base class of a durable actor.'],
    ['synod/durable-actors/testing', 'testActors', 'runs durable actors in virtual time, for unit tests.'],
    ['synod/sqlite', 'SqlClient', 'runs statements and transactions.'],
    ['synod/coordination', 'Coordinator', 'runs work under a lock, as a singleton or on a schedule.'],
  ],
  Operations: [
    ['synod/operator', 'whyNotReady', 'returns the reason why a node should not receive traffic.'],
    ['synod', 'memoryBudget', "limits a node's memory."],
  ],
};
