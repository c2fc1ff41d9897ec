using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using static ClusterLog.Simulation.Growth.GrowthWorkload;

namespace ClusterLog.Simulation.Growth;

/// <summary>The only member of a Kafka group, of either protocol. It starts a new life when it is fenced.</summary>
internal sealed class GrowthConsumer(GrowthWorkload workload, bool isClassic)
{
    private const string Group = "g";
    private const int SessionMs = 3_000;

    private readonly long[] _positions = new long[PartitionsMax];
    private int[] _owned = [];
    private int _life;
    private int _epoch;
    private bool _mustJoin = true;

    private MemberClaim Claim => new($"m{_life}", "", _epoch);

    public async void Run()
    {
        while (true)
        {
            await workload.PauseAsync(500);
            await (isClassic ? StepClassicAsync() : HeartbeatAsync());

            // Children first, so that one which was granted too early shows.
            foreach (var partition in _owned.OrderDescending())
            {
                await ProcessAsync(partition);
            }

            await CommitAsync();
        }
    }

    private MemberInfo Describe(KafkaMember kafka) =>
        new(Claim.MemberId, "", "", "", "", SessionMs, Subscription.Of([Topic], "")) { Kafka = kafka };

    private async Task ProcessAsync(int partition)
    {
        var from = _positions[partition];
        var (_, fetched) = await workload.CallsTo(partition).SendAsync(Topic, at => at.FetchAsync(from));
        var records = fetched.Records?.Where(one => one.Key >= from).OrderBy(one => one.Key).Take(2);
        foreach (var (offset, record) in records ?? [])
        {
            workload.History.OnDelivered(GrowthHistory.Group, record.Key!, partition, offset);
            workload.History.OnProcessed(GrowthHistory.Group, partition, offset);
            _positions[partition] = offset + 1;
        }
    }

    private async Task CommitAsync()
    {
        var claim = Claim;
        var offsets = _owned.Select(partition => (Partition: partition, Offset: _positions[partition])).ToArray();
        if (offsets.Length == 0)
        {
            return;
        }

        await AskAsync<GroupResult>((work, machine) =>
        {
            var createdAt = (long)(machine.Metadata.Topics.GetValueOrDefault(Topic)?.CreatedAt.Value ?? 0);
            var committed = offsets
                .Select(one => new CommittedOffset(Topic, createdAt, one.Partition, 0, one.Offset, ""));
            var command = new KafkaCommitCommand(Group, claim, machine.UnixNow, machine.Limits, [.. committed]);
            work.Propose(command, static done => done);
        });
    }

    private async Task HeartbeatAsync()
    {
        var info = Describe(new ConsumerMember(60_000, Subscription.Of([Topic], ""), "", IsAway: false));
        var epoch = _epoch;
        var owned = _owned.Select(partition => (workload.Described?.Id ?? default, partition)).ToHashSet();
        var answer = await AskAsync<HeartbeatAnswer>((work, machine) =>
            machine.Consumers.Take(work, Group, info, epoch, owned, mayWait: false));
        if (answer?.Response is { } response)
        {
            _owned = [.. response.Assignment.Select(static one => one.Partition)];
            _epoch = ConsumerMember.Narrow(response.MemberEpoch);
        }
    }

    private async Task StepClassicAsync()
    {
        var claim = Claim;
        if (!_mustJoin)
        {
            var result = await AskAsync<GroupResult>(
                (work, machine) => work.Complete(machine.Classic.Heartbeat(Group, claim)));
            _mustJoin |= result is { Error: not ErrorCode.None };
            return;
        }

        _owned = [];
        byte[] subscription = [0, 0, 0, 0, 0, 1, 0, 1, (byte)Topic[0], 0, 0, 0, 0];
        var info = Describe(new ClassicMember(SessionMs, ClassicGroup.ConsumerType, [new("range", subscription)]));
        var joining = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Join(work, Group, info, isNew: true));
        if (joining is null)
        {
            return;
        }

        _epoch = (await joining).Generation;
        claim = Claim;
        var all = Assign([.. Enumerable.Range(0, workload.Described?.Partitions.Length ?? PartitionsMax)]);
        var syncing = await AskAsync<Task<ClassicView>>(
            (work, machine) => machine.Classic.Sync(work, Group, claim, [(claim.MemberId, all)]));
        if (syncing is not null)
        {
            var assigned = ClassicMetadata.ReadAssignment((await syncing).Assignment)!;
            _owned = [.. assigned.Partitions.Select(static one => one.Partition)];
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

    /// <summary>One attempt. Null if it failed.</summary>
    private async Task<T?> AskAsync<T>(Action<KafkaGroupWork<T>, GroupCoordinator> serve)
        where T : class
    {
        var (error, answer) = await workload.CallsTo(0).SendAsync(InternalTopics.Groups, async at =>
        {
            var work = new KafkaGroupWork<T>(at.Partition, serve) { DeadlineMilliseconds = at.Deadline };
            at.Life.Post(at.Partition.Group, work);
            var answer = await work.Answer;
            await (answer as Task ?? Task.CompletedTask);
            return answer;
        });
        if (error is ErrorCode.UnknownMember or ErrorCode.UnknownGroup)
        {
            (_life, _epoch, _owned, _mustJoin) = (_life + 1, 0, [], true);
        }

        return answer;
    }
}
