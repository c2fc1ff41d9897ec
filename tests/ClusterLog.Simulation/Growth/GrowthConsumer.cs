using System.Collections.Immutable;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Transactions;
using static ClusterLog.Simulation.Growth.GrowthWorkload;

namespace ClusterLog.Simulation.Growth;

/// <summary>A member of a group, of any protocol. It starts a new life when it is fenced.</summary>
internal sealed class GrowthConsumer(GrowthWorkload workload, GrowthGroup group, string name)
{
    private const int SessionMs = 3_000;

    private readonly Dictionary<int, long> _positions = [];
    private IReadOnlyList<AssignedPartition> _grants = [];
    private int[] _owned = [];
    private int _life;
    private long _epoch;
    private bool _mustJoin = true;
    private int _assignedCount;

    private string Group => group.Name;

    private MemberClaim Claim => new($"{name}{_life}", "", (int)_epoch);

    public async void Run()
    {
        await workload.PauseAsync(group.StartMsMax);
        while (true)
        {
            await workload.PauseAsync(500);
            await (group.Protocol switch
            {
                GroupProtocol.Classic => StepClassicAsync(),
                GroupProtocol.Consumer => HeartbeatAsync(),
                _ => StepNativeAsync(),
            });
            await StartAsync();

            // Children first, so that one which is read too early shows.
            int[] readable = [.. _positions.Keys.Where(partition => !IsHeld(partition)).OrderDescending()];
            foreach (var partition in readable)
            {
                await ProcessAsync(partition);
            }

            await CommitAsync();
        }
    }

    private MemberInfo Describe(KafkaMember? kafka) =>
        new(Claim.MemberId, "", "", "", "", SessionMs, Subscription.Of([Topic], "")) { Kafka = kafka };

    /// <summary>What the client library does with the parents of a grant.</summary>
    private bool IsHeld(int partition) => _grants.Where(grant => grant.Partition == partition)
        .SelectMany(static grant => grant.Parents)
        .Any(parent => parent.SplitOffset >= 0 && _positions.TryGetValue(parent.Partition, out var position)
            ? position < parent.SplitOffset
            : !parent.IsCommitted);

    private void Own(IEnumerable<int> partitions)
    {
        _owned = [.. partitions];
        foreach (var lost in _positions.Keys.Except(_owned).ToArray())
        {
            _positions.Remove(lost);
        }
    }

    /// <summary>Finds the start of each newly assigned partition, as a Kafka consumer does.</summary>
    private async Task StartAsync()
    {
        if (_owned.All(_positions.ContainsKey))
        {
            return;
        }

        var (error, offsets) = await workload.CallsTo(0).SendAsync(InternalTopics.Groups, at =>
        {
            var work = new FetchOffsetsWork(at.Partition, Group, new("", "", -1), topics: null)
            {
                DeadlineMilliseconds = at.Deadline,
            };
            at.Life.Post(at.Partition.Group, work);
            return work.Answer;
        });
        foreach (var partition in error == ErrorCode.None ? _owned.Except(_positions.Keys).ToArray() : [])
        {
            var stored = offsets!.Where(one => one.Partition == partition).Select(static one => (long?)one.Offset);
            _positions[partition] = group.Start(partition, stored.FirstOrDefault());
        }
    }

    private async Task ProcessAsync(int partition)
    {
        var from = _positions[partition];
        var (_, fetched) = await workload.CallsTo(partition).SendAsync(Topic, at => at.FetchAsync(from));
        var records = fetched.Records?.Where(one => one.Key >= from).OrderBy(one => one.Key).Take(group.RecordsPerStep);
        foreach (var (offset, record) in records ?? [])
        {
            group.OnProcessed(record.Key!, partition, offset);
            _positions[partition] = offset + 1;
        }
    }

    private async Task CommitAsync()
    {
        var (claim, grants) = (Claim, _grants);
        var positions = _positions.ToArray();
        if (positions.Length == 0 || !group.Commits)
        {
            return;
        }

        var result = await AskAsync<GroupResult>((work, machine) =>
        {
            var createdAt = (long)(machine.Metadata.Topics.GetValueOrDefault(Topic)?.CreatedAt.Value ?? 0);
            ImmutableArray<CommittedOffset> offsets =
            [
                .. from one in positions
                   select new CommittedOffset(Topic, createdAt, one.Key, EpochOf(one.Key), one.Value, ""),
            ];
            GroupCommand command = group.Protocol == GroupProtocol.Native
                ? new CommitCommand(Group, claim.MemberId, machine.UnixNow, machine.Limits, offsets)
                : new KafkaCommitCommand(Group, claim, machine.UnixNow, machine.Limits, offsets);
            work.Propose(command, static done => done);
        });
        if (result?.Partitions.Contains(ErrorCode.None) == true)
        {
            group.OnCommitted();
        }

        long EpochOf(int partition) => grants.FirstOrDefault(grant => grant.Partition == partition)?.Epoch ?? 0;
    }

    private async Task StepNativeAsync()
    {
        var info = Describe(null) with { KeepsOrder = true };
        var heartbeat = new Heartbeat(Group, info, _epoch, [new(Topic, _owned)], 0);
        var answer = await SendAsync(at =>
        {
            var work = new HeartbeatWork(at.Partition, heartbeat) { DeadlineMilliseconds = at.Deadline };
            at.Life.Post(at.Partition.Group, work);
            return work.Answer;
        });
        if (answer?.Response is { } response)
        {
            (_grants, _epoch) = (response.Assignment, response.MemberEpoch);
            Own(_grants.Select(static grant => grant.Partition));
        }
    }

    private async Task HeartbeatAsync()
    {
        var info = Describe(new ConsumerMember(60_000, Subscription.Of([Topic], ""), "", IsAway: false));
        var epoch = (int)_epoch;
        var owned = _owned.Select(partition => (workload.Described?.Id ?? default, partition)).ToHashSet();
        var answer = await AskAsync<HeartbeatAnswer>((work, machine) =>
            machine.Consumers.Take(work, Group, info, epoch, owned, mayWait: false));
        if (answer?.Response is { } response)
        {
            Own(response.Assignment.Select(static one => one.Partition));
            group.OnMember();
            _epoch = ConsumerMember.Narrow(response.MemberEpoch);
        }
    }

    private async Task StepClassicAsync()
    {
        var claim = Claim;

        // No broker rebalances a group without commits. Its leader rejoins when its metadata shows more partitions.
        _mustJoin |= !group.Commits && workload.Described?.Partitions.Length > _assignedCount;
        if (!_mustJoin)
        {
            var result = await AskAsync<GroupResult>(
                (work, machine) => work.Complete(machine.Classic.Heartbeat(Group, claim)));
            _mustJoin |= result is { Error: not ErrorCode.None };
            if (result is { Error: ErrorCode.None })
            {
                group.OnMember();
            }

            return;
        }

        Own([]);
        byte[] subscription = [0, 0, 0, 0, 0, 1, 0, 1, (byte)Topic[0], 0, 0, 0, 0];
        var info = Describe(new ClassicMember(SessionMs, ClassicGroup.ConsumerType, [new("range", subscription)]));
        var isNew = _epoch == 0;
        var joining = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Join(work, Group, info, isNew));
        if (joining is null)
        {
            return;
        }

        _epoch = (await joining).Generation;
        claim = Claim;
        _assignedCount = workload.Described?.Partitions.Length ?? PartitionsMax;
        var all = Assign([.. Enumerable.Range(0, _assignedCount)]);
        var syncing = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Sync(work, Group, claim, [(claim.MemberId, all)]));
        if (syncing is not null)
        {
            var assigned = ClassicMetadata.ReadAssignment((await syncing).Assignment)!;
            Own(assigned.Partitions.Select(static one => one.Partition));
            _mustJoin = false;
        }
    }

    private static ClassicAssignment Assign(int[] partitions) => new(
        [
            0, 0, 0, 0, 0, 1, 0, 1, (byte)Topic[0], 0, 0, 0, (byte)partitions.Length,
            .. partitions.SelectMany(static partition => new byte[] { 0, 0, 0, (byte)partition }),
            0, 0, 0, 0,
        ],
        [new(Topic, partitions)]);

    private Task<T?> AskAsync<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
        where T : class => SendAsync(async at =>
        {
            var work = new KafkaGroupWork<T>(at.Partition, serve) { DeadlineMilliseconds = at.Deadline };
            at.Life.Post(at.Partition.Group, work);
            var answer = await work.Answer;
            await (answer as Task ?? Task.CompletedTask);
            return answer;
        });

    /// <summary>One attempt. Null if it failed.</summary>
    private async Task<T?> SendAsync<T>(Func<TransactionRequests, Task<T>> request)
    {
        var (error, answer) = await workload.CallsTo(0).SendAsync(InternalTopics.Groups, request);
        if (error is ErrorCode.UnknownMember or ErrorCode.UnknownGroup)
        {
            (_life, _epoch, _grants, _mustJoin) = (_life + 1, 0, [], true);
            Own([]);
            group.OnFenced();
        }

        return answer;
    }
}
