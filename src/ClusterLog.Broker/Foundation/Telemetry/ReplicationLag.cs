namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>How far followers are behind this broker's leaders, as the leaders know.</summary>
/// <param name="UnderReplicated">
/// Groups led here with a voter that is not in sync, or a replica that is being refilled.
/// </param>
/// <param name="EntriesByBroker">The most entries that a follower on each broker lacks of one group.</param>
internal sealed record ReplicationLag(int UnderReplicated, IReadOnlyDictionary<int, long> EntriesByBroker)
{
    public static ReplicationLag None { get; } = new(0, new Dictionary<int, long>());

    /// <summary>About the most bytes that a follower on each broker lacks of one group.</summary>
    public IReadOnlyDictionary<int, long> BytesByBroker { get; init; } = new Dictionary<int, long>();

    /// <summary>Partitions of which voters are missing, and how many, as many as are shown.</summary>
    public IReadOnlyList<PartitionTrouble> MissingReplicas { get; init; } = [];

    public static ReplicationLag operator +(ReplicationLag left, ReplicationLag right)
    {
        return new ReplicationLag(
            left.UnderReplicated + right.UnderReplicated, Most(left.EntriesByBroker, right.EntriesByBroker))
        {
            BytesByBroker = Most(left.BytesByBroker, right.BytesByBroker),
            MissingReplicas = [.. left.MissingReplicas.Concat(right.MissingReplicas).Take(BrokerMetrics.ShownMax)],
        };
    }

    private static Dictionary<int, long> Most(IReadOnlyDictionary<int, long> left, IReadOnlyDictionary<int, long> right)
    {
        var most = new Dictionary<int, long>(left);
        foreach (var (broker, lag) in right)
        {
            most[broker] = Math.Max(most.GetValueOrDefault(broker), lag);
        }

        return most;
    }
}
