using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>
/// A short world in which a link copies a topic and promotes it under faults, while copiers and producers write all the
/// time. Checks <see cref="Invariant.MirrorsMatchTheirSource"/> and <see cref="Invariant.FencesHold"/>. The link
/// also copies a <see cref="MirroredQueue"/> and a <see cref="MirroredGroup"/>. Another follows a
/// <see cref="RecreatedMirror"/>.
/// </summary>
internal sealed class MirrorWorkload : IWorkload
{
    public const string Name = "mirror";
    public const string Topic = "mirror";

    private const long LinkId = 1;

    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private readonly MirroredPartition[] _partitions;
    private readonly MirroredGroup _group;
    private readonly LinkCalls _metadata;
    private readonly RecreatedMirror _recreated;
    private string? _missing = "the mirror is not created";

    private MirrorWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
        _partitions = [new(world, _random, index: 0), new(world, _random, index: 1)];
        _group = new(_calls, _random);
        _metadata = new(world, _random, _calls);
        _recreated = new(world, _random, _calls, _metadata);
    }

    private bool IsWriting =>
        !_world.IsHealed || !_group.HasCommitted || !_partitions.All(static one => one.HasProduced);

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new MirrorWorkload(world));

    public async void Start(World world)
    {
        var topic = new CreateTopicCommand(Topic, _partitions.Length, 3, 1, []);
        await _metadata.CreateLinkAsync(LinkId, Topic);
        await _metadata.CommitAsync(new CreateMirrorCommand(LinkId, new(Topic, Guid.Empty), topic));
        await _metadata.CommitAsync(new CreateSubscriptionCommand(Topic, Topic, 1, [], new() { FailuresMax = 0 }));
        await _metadata.CommitAsync(new CreateTopicCommand(InternalTopics.Groups, 1, 0, InternalTopics.CreationId, []));
        var recreation = _recreated.RunAsync();
        var writers = Task.WhenAll(
            _partitions.SelectMany(one => new[] { CopyAsync(one), ProduceAsync(one) }).Append(CopyOffsetsAsync()));

        _missing = "the mirror is not promoted";
        await world.Delay(_random.Between(5, 22) * WorldSettings.Second);
        await PromoteAsync();
        _missing = "a producer is refused after the promotion";
        await writers;
        _missing = "the mirror cannot be read";
        await Task.WhenAll(_partitions.Select(static one => one.JudgeAsync()));
        _missing = "the re-created topic is not followed";
        await recreation;
        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life is { } life)
        {
            _recreated.Observe(life.Metadata.Snapshot);
        }

        foreach (var replica in broker.Replicas)
        {
            if (replica is { IsStopped: false, Machine: Partition { Address.Topic: Topic } partition })
            {
                _partitions[partition.Address.Partition].Check(partition);
            }
            else if (replica is { IsStopped: false, Machine: GroupCoordinator coordinator })
            {
                _group.Check(coordinator);
            }
        }
    }

    public string? MissingForLiveness(World world) => _missing;

    private async Task PromoteAsync()
    {
        var isFailover = _random.Chance(500);
        var action = isFailover ? LinkAction.Failover : LinkAction.Promote;
        await _metadata.CommitAsync(new ControlLinkCommand(LinkId, action, [], GapAcceptedAtMs: 0));
        if (!isFailover)
        {
            await _metadata.CommitAsync(new BeginFencingCommand(LinkId, [Topic]));
        }

        foreach (var partition in _partitions)
        {
            do
            {
                await _calls.PauseAsync(1_000);
            }
            while (!await partition.TryFenceAsync());
        }

        var fenced = _partitions.Select(static (one, i) => new MirrorPartition(i, one.Fenced!.Value.End, -1, 0, -1));
        await _metadata.CommitAsync(new FinishPromotionCommand(LinkId, Topic, [.. fenced]));
    }

    private async Task CopyAsync(MirroredPartition partition)
    {
        while (IsWriting)
        {
            await partition.CopyAsync();
            await _calls.PauseAsync(partition.HasProduced ? 3_000 : 600);
        }
    }

    private async Task CopyOffsetsAsync()
    {
        while (IsWriting)
        {
            await _group.CopyAsync();
            if (!_group.HasCommitted && _partitions.Any(static one => one.HasProduced))
            {
                await _group.CommitAsync();
            }

            await _calls.PauseAsync(1_500);
        }
    }

    private async Task ProduceAsync(MirroredPartition partition)
    {
        while (IsWriting)
        {
            var isAdmitted = await partition.ProduceAsync();
            TransactionHistory.Require(
                !isAdmitted || _partitions.All(static one => one.Fenced is not null),
                Invariant.FencesHold,
                "a producer was admitted before all partitions were fenced");
            await _calls.PauseAsync(1_000);
        }
    }
}
