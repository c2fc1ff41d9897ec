using ClusterLog.Client.Connections;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Metadata;

/// <summary>Asks the leaders of partitions where positions lie. Thread safe.</summary>
internal sealed class OffsetLookup
{
    /// <summary>The time that stands for the end of a partition.</summary>
    public const long Latest = -1;

    /// <summary>The time that stands for the first record of a partition.</summary>
    public const long Earliest = -2;

    // Brokers take longer lists, but hold the answer back until the last position is found.
    private const int PositionsPerRequest = 1000;

    private readonly ClusterAccess _access;

    public OffsetLookup(ClusterAccess access)
    {
        _access = access;
    }

    /// <summary>The time by which a request asks for a position, which is no offset.</summary>
    public static long ToTimestamp(StartPosition position) => position.Kind switch
    {
        StartPositionKind.Latest => Latest,
        StartPositionKind.Timestamp => position.Value,
        _ => Earliest,
    };

    /// <summary>
    /// Asks each leader once, all at the same time. Fails if one of the partitions has no answer; what is wrong with
    /// the metadata is asked for then, so that another attempt may succeed.
    /// </summary>
    public async Task<IReadOnlyDictionary<int, ListedOffset>> FindAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestamp, CancellationToken cancellationToken)
    {
        await _access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var found = await FindAllAsync(
            partitions.Select(partition => new ListOffsetsPartition(topic, partition, timestamp)), cancellationToken)
            .ConfigureAwait(false);
        return found.ToDictionary(static one => one.Asked.Partition, static one => one.Listed!);
    }

    /// <summary>
    /// Asks each leader once and leaves out the partitions without an answer. <see cref="Latest"/> also counts records
    /// and bytes.
    /// </summary>
    public async Task<IReadOnlyDictionary<int, ListedOffset>> FindAvailableAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestamp, CancellationToken cancellationToken)
    {
        IReadOnlyList<FoundOffset> found = [];
        try
        {
            await _access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            var positions = partitions.Select(partition => new ListOffsetsPartition(topic, partition, timestamp)
            {
                CountFrom = timestamp == Latest ? 0 : null,
                WithSize = timestamp == Latest,
            });
            found = await FindEachAsync(positions, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException)
        {
            // Without metadata no partition is available.
        }

        return found.Where(static one => one.Error is null).ToDictionary(static one => one.Asked.Partition, static one => one.Listed!);
    }

    /// <summary>The same for positions in several topics, which the metadata must know already. In no certain order.</summary>
    public async Task<IReadOnlyList<FoundOffset>> FindAllAsync(
        IEnumerable<ListOffsetsPartition> positions, CancellationToken cancellationToken)
    {
        var found = await FindEachAsync(positions, cancellationToken).ConfigureAwait(false);

        // What does not pass is told before what may.
        var error = found.Select(static one => one.Error).OfType<ClusterLogException>().MinBy(static one => one.IsTransient);
        return error is null ? found : throw error;
    }

    /// <summary>The same, but what one partition has no answer for does not keep the others from being told.</summary>
    public Task<IReadOnlyList<FoundOffset>> FindEachAsync(IEnumerable<ListOffsetsPartition> positions, CancellationToken cancellationToken) =>
        FindEachAsync(_access.Metadata.Current, positions, cancellationToken);

    /// <summary>The same by the leaders that a snapshot names, for topics that the client does not follow.</summary>
    public async Task<IReadOnlyList<FoundOffset>> FindEachAsync(
        ClusterSnapshot snapshot, IEnumerable<ListOffsetsPartition> positions, CancellationToken cancellationToken)
    {
        var calls = positions
            .GroupBy(position => snapshot.FindLeader(IdOf(position))?.Address)
            .SelectMany(static group => group.Chunk(PositionsPerRequest).Select(chunk => (Leader: group.Key, Positions: chunk)))
            .Select(call => call.Leader is { } leader
                ? AskAsync(snapshot, leader, call.Positions, cancellationToken)
                : Task.FromResult(call.Positions.Select(position => Failed(position, WhyNoLeader(snapshot, IdOf(position))))))
            .ToArray();
        var found = (await Task.WhenAll(calls).ConfigureAwait(false)).SelectMany(static answer => answer).ToArray();
        if (Array.Exists(found, static one => one.Error is { IsTransient: true }))
        {
            await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return found;
    }

    private static TopicPartition IdOf(ListOffsetsPartition position) => new(position.Topic, position.Partition);

    private static FoundOffset Failed(ListOffsetsPartition position, ClusterLogException error) => new(position, null, error);

    private static ClusterLogException WhyNoLeader(ClusterSnapshot snapshot, TopicPartition id) => snapshot.FindPartition(id) is null
        ? new ClusterLogException(ErrorCode.UnknownPartition, $"There is no partition {id}.")
        : snapshot.NoLeader(id);

    private async Task<IEnumerable<FoundOffset>> AskAsync(
        ClusterSnapshot snapshot, BrokerAddress leader, ListOffsetsPartition[] positions, CancellationToken cancellationToken)
    {
        try
        {
            var pinned = Array.ConvertAll(positions, position => position with { TopicId = snapshot.FindTopicId(position.Topic) });
            var response = await _access.CallLeaderAsync<ListOffsetsRequest, ListOffsetsResponse>(
                snapshot, IdOf(positions[0]), new ListOffsetsRequest(pinned), cancellationToken).ConfigureAwait(false);
            return positions.Zip(response.Partitions, (position, listed) => listed.Error == ErrorCode.None
                ? new FoundOffset(position, listed, null)
                : Failed(position, new ClusterLogException(
                    listed.Error,
                    $"Cannot list the offsets of {IdOf(position)} at broker {leader}: "
                    + $"{ErrorCodes.Describe(listed.Error)}.")));
        }
        catch (ClusterLogException error)
        {
            if (error.Code is ErrorCode.LeaderNotAvailable or ErrorCode.RequestTimedOut)
            {
                // Descriptions leave these offsets out instead of failing, so only the log has the reason.
                _access.Outages.Warn(snapshot.FindLeader(IdOf(positions[0])), error.Message);
            }

            return positions.Select(position => Failed(position, error));
        }
    }
}
