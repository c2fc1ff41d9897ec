using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>
/// A link whose source topic is re-created twice. The first mirror becomes an old copy. For the second, that races with
/// a failover. Checks <see cref="Invariant.OldCopiesKeepTheirRecords"/>.
/// </summary>
internal sealed class RecreatedMirror(World world, SimulatedRandom random, TransactionCalls calls, LinkCalls metadata)
{
    private const string Topic = "recreated";
    private const long LinkId = 2;

    private readonly ModelSource _source = new(random);
    private readonly HashSet<Guid> _mirrors = [];
    private readonly HashSet<Guid> _retiring = [];
    private MetadataSnapshot _newest = MetadataSnapshot.Empty;
    private Guid? _failedOver;

    private long NowMs => world.Clock.UtcNow.ToUnixTimeMilliseconds();

    public async Task RunAsync()
    {
        await metadata.CreateLinkAsync(LinkId, Topic);
        var first = await CreateAsync();
        await CopyAsync();
        await StopAsync(first);
        await metadata.CommitAsync(Retire(first));

        // A deposed controller repeats the command when the next mirror is stopped too.
        var second = await CreateAsync();
        await StopAsync(second);
        await metadata.CommitAsync(Retire(first));

        var failover = FailOverAsync();
        for (var attempt = 0; attempt < 3; attempt++)
        {
            await calls.PauseAsync(800);
            metadata.Send(Retire(second), static () => { });
        }

        await failover;
        await JudgeAsync(_newest.Topics.Values.Single(topic => topic.Id == first).Name);
    }

    public void Observe(MetadataSnapshot snapshot)
    {
        if (snapshot.Version <= _newest.Version)
        {
            return;
        }

        _newest = snapshot;
        var (named, mirror) = (snapshot.Topics.GetValueOrDefault(Topic), MirrorIn(snapshot));
        Require((named is null) == (mirror is null), "the link and the topics disagree on whether there is a mirror");
        _failedOver ??= mirror is { IsFailover: true } ? named!.Id : null;
        Require(_failedOver is null || _failedOver == named?.Id, "a topic lost its name after its failover");
        Require(_mirrors.IsSubsetOf(snapshot.Topics.Values.Select(static one => one.Id)), "a mirror was deleted");
        foreach (var copy in snapshot.Topics.Values.Where(static topic => topic.Config.IsRetired))
        {
            Require(_retiring.Contains(copy.Id), $"the wrong mirror became the old copy {copy.Name}");
            Require(RetirementRules.IsOldCopy(copy) && !copy.Config.HasRetention, $"{copy.Name} can lose records");
        }
    }

    private static MirrorInfo? MirrorIn(MetadataSnapshot snapshot) =>
        snapshot.Links.GetValueOrDefault(Topic)?.Mirrors.GetValueOrDefault(Topic);

    private static void Require(bool condition, string message) =>
        TransactionHistory.Require(condition, Invariant.OldCopiesKeepTheirRecords, message);

    // Always the same command, because a late attempt may create the next mirror. Its retention must never apply.
    private async Task<Guid> CreateAsync()
    {
        var topic = new CreateTopicCommand(Topic, 1, 3, 1, []) { Config = new() { RetentionMs = 1 } };
        TopicInfo? created;
        while (!_newest.Topics.TryGetValue(Topic, out created) || !_mirrors.Add(created.Id))
        {
            await metadata.CommitAsync(new CreateMirrorCommand(LinkId, new(Topic, Guid.Empty), topic));
        }

        return created.Id;
    }

    private async Task CopyAsync()
    {
        _source.Grow(NowMs);
        _source.Grow(NowMs);
        while (await MirroredPartition.ReadPositionAsync(calls, Topic) is var position && position?.End != _source.End)
        {
            if (position is { End: var end })
            {
                await calls.SendAsync(Topic, at => MirroredPartition.AppendAsync(at, _source.Fetch(end, NowMs)));
            }

            await calls.PauseAsync(400);
        }
    }

    private Task StopAsync(Guid id) => metadata.CommitAsync(
        new StopMirrorCommand(LinkId, Topic, MirrorStopReason.SourceRecreated, "")
        {
            Guard = TopicGuard.Of(Topic, id),
        });

    // Both old copies get the same time, and so want the same name.
    private RetireMirrorCommand Retire(Guid id)
    {
        _retiring.Add(id);
        return new(LinkId, Topic, id, UnixSeconds: 0);
    }

    private async Task FailOverAsync()
    {
        await calls.PauseAsync(800);
        await metadata.CommitAsync(new ControlLinkCommand(LinkId, LinkAction.Failover, [], GapAcceptedAtMs: 0));
    }

    private async Task JudgeAsync(string copy)
    {
        var (error, _) = await calls.SendAsync(copy, at => MirroredPartition.ProduceAsync(at, NowMs, number: -1));
        Require(error != ErrorCode.None, $"{copy} accepted a record");
        long[] copied = [.. _source.OffsetsIn(0, _source.End)];
        var records = await MirroredPartition.ReadAsync(calls, copy, copied[0], copied[^1]);
        Require(records.Values.SequenceEqual(copied), $"{copy} has {string.Join(' ', records)}");
    }
}
