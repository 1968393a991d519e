# Alert rules for Prometheus. In prometheus.yml:
#
#   rule_files: [alerts.yaml]
#
# "namespace" is that of Kubernetes; elsewhere there is none, and the rules are the same.
groups:
  - name: synod
    rules:
      # Nodes that cannot notice a lost quorum, such as clients, are ignored.
      - alert: SynodNoQuorum
        expr: >-
          min by (namespace, job, group) (
            synod_group_blocked unless on (namespace, job, instance, group) (
              synod_group_check{check="running"} unless on (namespace, job, instance, group) synod_group_check{check="quorum"}
            )
          ) == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Nothing can be decided in group {{ $labels.group }}
          description: >-
            No responding node can serve group {{ $labels.group }}: fewer than a majority are up and connected. Run "synod why" for the
            cause. Start the nodes that are down; if their data is permanently lost, see docs/backup.md.

      # A group fails a check if every node that performs the check fails it.
      - alert: SynodReplicasStopped
        expr: >-
          max by (namespace, job, group) (
            max by (namespace, job, group, check) (synod_group_check{check=~"running|replica"}) == 0
          ) and on (namespace, job) synod_node_running == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No replica of group {{ $labels.group }} answers commands
          description: >-
            The replicas have quarantined a command, are blocked or stalled, or are down. Run "synod why" for the cause and the remedy.

      # Clients are refused once the replicas that have free memory are no majority, although these still serve their own callers.
      - alert: SynodGroupReadOnly
        expr: >-
          max by (namespace, job, group, check) (synod_group_check{check=~"disk|log|memory"}) == 0
          or label_replace(max by (namespace, job, group) (synod_group_clients_refused), "check", "memory", "", "")
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Group {{ $labels.group }} refuses writes, because its {{ $labels.check }} check fails
          description: >-
            Reads still work. Run "synod why" for the remedy. Writes resume as soon as the cause is gone, without a restart.

      # Fires if no node both runs and has a quorum, so it also covers crash loops. A cluster is known if it has reported within a day, or has
      # a target that is down. The last line covers a Prometheus that knows no node at all.
      - alert: SynodClusterDown
        expr: >-
          max by (namespace, job) (max_over_time(synod_node_running[1d]) or ALERTS{alertname="SynodNodeDown"})
          unless on (namespace, job) (
            synod_node_running == 1 unless on (namespace, job, instance) min by (namespace, job, instance) (synod_group_blocked) == 1
          )
          unless on (namespace, job) ALERTS{alertname=~"SynodNoQuorum|SynodReplicasStopped", alertstate="firing"}
          or absent(max_over_time(synod_node_running[1d]) or ALERTS{alertname="SynodNodeDown"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of {{ or $labels.job "any Synod cluster" }} is serving
          description: >-
            All nodes are down or still starting, or Prometheus has lost its targets. Check the processes and their logs, then the scrape
            configuration. If the cluster was deleted on purpose, silence this alert for a day.

      - alert: SynodReplicasDiffer
        expr: max by (namespace, job, group) (synod_group_check{check="agreement"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The replicas of group {{ $labels.group }} hold different states, and no majority agrees
          description: >-
            Callers get different results from different nodes. Start any node that is down, and check that all run the same deterministic
            program. Run "synod why" for details.

      - alert: SynodOtherCluster
        expr: rate(synod_frames_refused_total{reason="cluster"}[2m]) > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} receives frames from another cluster"
          description: >-
            Two clusters of one name may both be acknowledging writes, or a node has a wrong address or disk. Run "synod why", and stop
            the nodes that have the wrong data.

      - alert: SynodNodeCutOff
        expr: >-
          synod_group_check{check="quorum"} == 0 and on (namespace, job, group) synod_group_check{check="quorum"} == 1
          or (synod_group_blocked == 1 unless on (namespace, job, instance) synod_group_check) and on (namespace, job, group) synod_group_blocked == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot serve group {{ $labels.group }}, although other nodes can"
          description: >-
            This node and the other nodes cannot reach each other. Run "synod why" for the missing connections and the remedy.

      - alert: SynodNodeNotServing
        expr: >-
          synod_group_check{check=~"running|replica|memory"} == 0
          and on (namespace, job, group, check) synod_group_check == 1
          and on (namespace, job, instance) synod_node_running == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} fails the {{ $labels.check }} check of group {{ $labels.group }}, although other nodes pass it"
          description: >-
            Its replica has stopped executing commands, or its memory is full. Run "synod why" for the cause and the remedy.

      # The alert refers to itself, so that it outlasts the node's last sample for as long as the target is down.
      - alert: SynodNodeDown
        expr: >-
          up == 0 and on (namespace, job, instance)
          (max_over_time(synod_node_running[1d]) or max_over_time(ALERTS{alertname="SynodNodeDown", alertstate="firing"}[1d]))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          description: >-
            The group stays available while a majority is up, but one more failure may stop it. Run "synod why" to see how to restart or
            replace this node.

      - alert: SynodMemberMissing
        expr: >-
          max by (namespace, job) (
            max by (namespace, job, group) (synod_group_members) - count by (namespace, job, group) (synod_group_has_vote)
          ) > 0 unless on (namespace, job) ALERTS{alertname="SynodNodeDown"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no target for {{ $value }} of the members of {{ $labels.job }}
          description: >-
            A node has disappeared from service discovery, as when its pod cannot be scheduled, or the scrape configuration omits it. Run
            "synod status" to see whether it is up.

      - alert: SynodNodeNotRunning
        expr: synod_node_running == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not running"
          description: >-
            Its process is up, but it is still recovering its data, is waiting for something, or has failed. Check its log.

      - alert: SynodNodeWithoutVote
        expr: synod_group_has_vote == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no vote in group {{ $labels.group }}"
          description: >-
            Its data was lost or replaced, so the cluster tolerates one failure less. If the data cannot be restored, admit the node with
            its current data: "synod members replace NODE".

      - alert: SynodLearnerBehind
        expr: max by (namespace, job, group, node) (synod_learner_lag_entries) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} is {{ $value }} entries behind in group {{ $labels.group }}
          description: >-
            The node is down, or has been slower than the group for a long time. Its reads wait until it has caught up.

      - alert: SynodLogGrows
        expr: max by (namespace, job, group) (synod_group_unforgettable_log_bytes) > 5e8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize1024 }}B of the log of group {{ $labels.group }} cannot be truncated"
          description: >-
            An unreachable or slow node has not executed it, and too few other nodes have it in a snapshot. Bring that node back before
            the disks fill up. If it is permanently lost, remove it from the members.

      - alert: SynodSlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(synod_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One sync in a hundred takes {{ $value | humanizeDuration }} on {{ $labels.instance }}
          description: >-
            Every command waits for the disks of a majority. Check whether other programs use that disk, or whether it is failing.

      - alert: SynodDiskStalled
        expr: synod_disk_stalled_seconds >= 30
        labels:
          severity: warning
        annotations:
          summary: No write to disk has completed on {{ $labels.instance }} for {{ $value | humanizeDuration }}
          description: >-
            The node counts toward no quorum, so stop no other node. Check whether its disk is detached, failing or full, and whether other
            work, such as password hashing, occupies Node's thread pool.

      - alert: SynodDiskNearlyFull
        expr: synod_disk_free_bytes < 1e9
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left
          description: >-
            Free some space, but do not delete files in the data directory. Once too many disks are nearly full, new commands are refused;
            reads still work.

      - alert: SynodMemoryNearlyFull
        expr: synod_memory_used_bytes / synod_memory_limit_bytes >= 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory budget"
          description: >-
            At 100% it refuses commands that add data. Delete data, or raise the budget: memoryBudget(), or maxmemory in the store.
            A witness holds only the log: start the replicas that are down, or raise its budget.

      - alert: SynodCertificateRunsOut
        expr: synod_certificate_warning == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The certificate {{ $labels.certificate }} of {{ $labels.instance }} expires within days, has expired, or cannot be replaced
          description: >-
            Once it has expired, new connections fail, and broken ones are not re-established. Run "synod why" for the expiry time, or for
            the problem with its replacement.

      - alert: SynodClockOff
        expr: abs(synod_clock_timestamp_seconds - timestamp(synod_clock_timestamp_seconds)) > 5
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.instance }} and that of Prometheus are {{ $value | humanizeDuration }} apart
          description: >-
            If this fires for all nodes, the clock of Prometheus is wrong. A wrong clock loses no data, but keys and deadlines may expire at
            the wrong time if a majority of the clocks is wrong. Correct the clock, and keep all clocks synchronized (NTP).

      - alert: SynodRestlessElections
        expr: max by (namespace, job, group) (increase(synod_leader_changes_total[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: The leader of group {{ $labels.group }} changed {{ $value | humanize }} times in 15 minutes
          description: >-
            Nodes lose their connections, or stall for seconds: check synod_event_loop_lag_seconds, synod_sync_duration_seconds and
            synod_peer_connected.

      - alert: SynodMembersChangingForLong
        expr: max by (namespace, job, group) (synod_group_changing_members) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A membership change in group {{ $labels.group }} has not completed
          description: >-
            Until it completes, the group may need both the old and the new nodes. Run "synod why" to see what it is waiting for.

      - alert: SynodCommandsNotDone
        expr: >-
          sum by (namespace, job, group) (rate(synod_commands_total{outcome!="done"}[5m]))
          / sum by (namespace, job, group) (rate(synod_commands_total[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the commands of group {{ $labels.group }} did not succeed"
          description: >-
            They were refused, or their outcome is unknown. Too few nodes may be responding, too many calls may be queued, or disks may be
            nearly full: run "synod why" for the cause.

      # Needs no metrics of clients. The windows bridge the scrapes that find a queue just emptied.
      - alert: SynodOverloaded
        expr: >-
          sum by (namespace, job, group) (rate(synod_shed_total[2m])) > 0
          or max by (namespace, job, group) (max_over_time(synod_group_overloaded[1m]))
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} receives more work than it can do
          description: >-
            Calls wait for over a second, or are dropped. Run "synod why" for the bottleneck, and reduce the load. The group then recovers
            without a restart.

      - alert: SynodNodeHeldUp
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(synod_event_loop_lag_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} stalls for {{ $value | humanizeDuration }} at a time"
          description: >-
            The process lacks CPU, or blocks the event loop for too long. The other nodes may consider it dead.

      - alert: SynodActorDeadLetters
        expr: max by (namespace, job, group) (synod_actors_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} has {{ $value }} dead letters
          description: >-
            Messages, timers or tasks of durable actors have used up their attempts. Run "synod actors dead-letters" to see the errors.
            Fix their cause, and then retry or discard the dead letters.

      # A stuck turn ends at its timeout, and hangs again after a backoff of up to 5 minutes. The range bridges that pause.
      - alert: SynodActorTurnsStuck
        expr: max by (namespace, job, group) (max_over_time(synod_actors_stuck_turns[6m])) > 0
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: Turns of group {{ $labels.group }} keep running for over half of their timeout
          description: >-
            Each blocks the calls and messages of its actor. Run "synod actors" to see the actors and methods. Give their requests a
            timeout, or move long work into a task.

      # The minimum of a window ignores bursts that drain.
      - alert: SynodActorBacklogGrows
        expr: >-
          max by (namespace, job, group) (min_over_time(synod_actors_inbox_messages[5m]))
          - max by (namespace, job, group) (min_over_time(synod_actors_inbox_messages[5m] offset 5m)) > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The inboxes of group {{ $labels.group }} grow by {{ $value }} messages in 5 minutes
          description: >-
            Messages arrive faster than the actors handle them. Run "synod actors" to see the oldest. Fix failing or slow methods, spread
            the work over more actors, or raise maxConcurrency.

      - alert: SynodActorFileDamaged
        expr: max by (namespace, job, group) (synod_actors_file_damaged) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A file of the durable actors of group {{ $labels.group }} has a damaged record
          description: >-
            The node has not replaced its file yet. That needs an intact replica, and room for a second file. Run "synod why", and check
            the node's disk.

      - alert: SynodActorStoreFull
        expr: max by (namespace, job, group) (synod_actors_messages_waiting_for_room) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} messages of group {{ $labels.group }} wait for room"
          description: >-
            The durable actors have reached maxStoredBytes, so turns that need more room cannot commit. Delete actors, trim histories, or
            raise the limit on every node.

      - alert: SynodActorStoreNearlyFull
        expr: max by (namespace, job, group) (synod_actors_stored_bytes / synod_actors_stored_limit_bytes) >= 0.8
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The actors of group {{ $labels.group }} use {{ $value | humanizePercentage }} of maxStoredBytes
          description: >-
            At 100%, calls that add data fail with STORE_FULL. Delete actors, trim histories, or raise the limit on every member.

      - alert: SynodActorKeysNearlyFull
        expr: max by (namespace, job, group) (synod_actors_idempotency_bytes / synod_actors_idempotency_limit_bytes) >= 0.8
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The idempotency keys of group {{ $labels.group }} use {{ $value | humanizePercentage }} of maxIdempotencyBytes
          description: >-
            At 100%, calls with a new key fail with IDEMPOTENCY_KEYS_FULL. Raise the limit on every member. A shorter
            idempotencyRetention helps only once the stored keys have expired.

      - alert: SynodActorInboxNearlyFull
        expr: max by (namespace, job, group) (synod_actors_largest_inbox_messages / synod_actors_inbox_limit_messages) >= 0.8
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: An inbox of group {{ $labels.group }} uses {{ $value | humanizePercentage }} of maxInboxMessages
          description: >-
            At 100%, calls that send to its actor fail with INBOX_FULL. Run "synod actors" to see the oldest messages. Fix failing or
            slow methods, spread the work over more actors, or raise the limit.

      # The minimum ignores a replica that has not yet executed the job's success.
      - alert: SynodJobFailing
        expr: min by (namespace, job, group, kind, name) (synod_job_consecutive_failures) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.kind }} {{ $labels.name }} of group {{ $labels.group }} has thrown in its last {{ $value }} runs
          description: >-
            Run "synod why" to see the instance that ran it last, and find the error in that instance's log. The alert ends with the next
            success, or a week after a removed job was last due.
