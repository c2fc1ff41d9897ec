using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Takes a link's offsets to the brokers that lead their groups' coordinators. Thread safe.</summary>
internal sealed class OffsetCopyLink(ClientServices services)
{
    public static readonly PeerCall<CopyQuestion, CopyAnswer> Call = new(105);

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
        return await services.LeaderPaths.For(Call, AnswerAsync, TimeSpan.FromMilliseconds(TimeoutMs)).AskEachAsync(
            groups,
            group => coordinators.CoordinatorOf(group.Name).Group,
            Split,
            static answer => answer.Outcomes,
            Unavailable,
            cancellationToken);

        IEnumerable<(CopyQuestion, int)> Split(IEnumerable<CopiedGroup> led)
        {
            var bytes = 0L;
            return led.ToLookup(group => (bytes += SizeOf(group)) / RequestBytes)
                .Select(part => (new CopyQuestion(linkId, [.. part]), part.Count()));
        }
    }

    // After the barrier this broker knows every promotion from before the offsets were chosen.
    public async Task<CopyAnswer> AnswerAsync(CopyQuestion question) => await services.MetadataBarrier.TryPassAsync()
        ? new(await Task.WhenAll(question.Groups.Select(group => ServeAsync(question.LinkId, group))))
        : new([]);

    private static long SizeOf(CopiedGroup group) => GroupSizes.Group + GroupSizes.Of(group.Name) + group.Offsets.Sum(
        static offset => GroupSizes.Partition + GroupSizes.Of(offset.Topic) + GroupSizes.Of(offset.Note));

    private async Task<TopicInfo> CreateAsync(CancellationToken cancellationToken)
    {
        await services.MetadataService.MakeInternalTopicAsync(
            InternalTopics.Groups, services.Options.Groups.Coordinators, services.AdminTimeout(0), cancellationToken);
        return await services.MetadataService.WaitForLeadersAsync(
            InternalTopics.Groups, services.AdminTimeout(0), cancellationToken);
    }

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
