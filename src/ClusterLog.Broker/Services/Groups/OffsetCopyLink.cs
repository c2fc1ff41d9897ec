using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Takes a link's offsets to the brokers that lead their groups' coordinators. Thread safe.</summary>
internal sealed class OffsetCopyLink(ClientServices services)
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 105;

    /// <summary>Keeps requests small, because they share a connection with Raft.</summary>
    private const int RequestBytes = 256 << 10;

    private const int TimeoutMs = 5_000;

    private static readonly CopyOutcome Unavailable =
        new(ErrorCode.LeaderNotAvailable, "A group coordinator is unavailable.");

    private readonly GroupRouter _router = new(services);

    /// <summary>Returns an outcome for each group, in their order. It does not retry.</summary>
    /// <exception cref="BrokerException">The coordinators cannot be created.</exception>
    public async Task<CopyOutcome[]> CopyAsync(
        long linkId, IReadOnlyList<CopiedGroup> groups, CancellationToken cancellationToken)
    {
        var coordinators = services.Metadata.Snapshot.Coordinators() ?? await CreateAsync(cancellationToken);
        var outcomes = new CopyOutcome[groups.Count];
        Array.Fill(outcomes, Unavailable);
        var byLeader = groups.Index()
            .GroupBy(one => services.Leaders.LeaderOf(coordinators.CoordinatorOf(one.Item.Name).Group).Leader)
            .Where(static led => !led.Key.IsNone);
        await Task.WhenAll(byLeader.Select(async led =>
        {
            var bytes = 0L;
            foreach (var part in led.ToLookup(one => (bytes += SizeOf(one.Item)) / RequestBytes))
            {
                var question = new CopyQuestion(linkId, [.. part.Select(static one => one.Item)]);
                var answers = await SendAsync(led.Key, question, cancellationToken);
                if (answers.Count != question.Groups.Count)
                {
                    return;
                }

                foreach (var (one, answer) in part.Zip(answers))
                {
                    outcomes[one.Index] = answer;
                }
            }
        }));
        return outcomes;
    }

    /// <summary>Answers another broker. A malformed request gets an empty answer.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> bytes)
    {
        var question = PeerMessage.Decode<CopyQuestion>(bytes, Kind);
        return PeerMessage.Encode(new CopyAnswer(question is null ? [] : await ServeAsync(question)));
    }

    private static long SizeOf(CopiedGroup group) => GroupSizes.Group + GroupSizes.Of(group.Name) + group.Offsets.Sum(
        static offset => GroupSizes.Partition + GroupSizes.Of(offset.Topic) + GroupSizes.Of(offset.Note));

    private async Task<TopicInfo> CreateAsync(CancellationToken cancellationToken)
    {
        await services.MetadataService.MakeInternalTopicAsync(
            InternalTopics.Groups, services.Options.Groups.Coordinators, services.AdminTimeout(0), cancellationToken);
        return await services.MetadataService.WaitForLeadersAsync(
            InternalTopics.Groups, services.AdminTimeout(0), cancellationToken);
    }

    private async Task<IReadOnlyList<CopyOutcome>> SendAsync(
        ReplicaId leader, CopyQuestion question, CancellationToken cancellationToken)
    {
        if (leader.Value == services.Options.BrokerId)
        {
            return await ServeAsync(question);
        }

        try
        {
            var response = await services.Peers.RequestAsync(
                leader, PeerMessage.Encode(question, Kind), TimeSpan.FromMilliseconds(TimeoutMs), cancellationToken);
            return PeerMessage.Decode<CopyAnswer>(response)?.Outcomes ?? [];
        }
        catch (PeerUnavailableException)
        {
            return [];
        }
    }

    // After the barrier this broker knows every promotion from before the offsets were chosen.
    private async Task<CopyOutcome[]> ServeAsync(CopyQuestion question) => await services.MetadataBarrier.TryPassAsync()
        ? await Task.WhenAll(question.Groups.Select(group => ServeAsync(question.LinkId, group)))
        : [];

    private async Task<CopyOutcome> ServeAsync(long linkId, CopiedGroup group)
    {
        try
        {
            var result = await _router.AskAsync(new CopyOffsetsWork(_router.FindWritable(group.Name), linkId, group)
            {
                DeadlineMilliseconds = _router.Deadline(TimeoutMs),
            });
            return new(result.Error, result.Message);
        }
        catch (BrokerException error)
        {
            return new(error.Code, error.Message);
        }
    }
}

[WireRecord]
internal sealed partial record CopyQuestion(long LinkId, IReadOnlyList<CopiedGroup> Groups)
    : IPeerMessage<CopyQuestion>;

[WireRecord]
internal sealed partial record CopyAnswer(IReadOnlyList<CopyOutcome> Outcomes) : IPeerMessage<CopyAnswer>;

/// <summary>None if the coordinator has handled all of a group's offsets.</summary>
[WireRecord]
internal readonly partial record struct CopyOutcome(ErrorCode Error, string Message);
