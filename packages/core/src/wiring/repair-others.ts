/** Local message that asks a replica to make the other replicas copy its state. It responds with the event `repair ended`. */
export interface RepairOthers {
  readonly kind: 'repairOthers';
  readonly discardUnsaved: boolean;
}
