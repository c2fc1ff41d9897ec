namespace ClusterLog.Chaos.Workloads.Recreation;

/// <summary>What clients observed during one lifetime of the re-created topics.</summary>
/// <param name="Number">Counts from 1.</param>
/// <param name="Acknowledged">Values sent after the topic was created, and acknowledged before <paramref name="Stored"/> was read.</param>
/// <param name="Stored">The topic's values, read by a new client before the topic was deleted.</param>
/// <param name="Received">The values that each kind of consumer received.</param>
/// <param name="OwnKey">The result of a get for the key that this generation set to its number.</param>
/// <param name="PreviousKey">The result of a get for the key that the previous generation set.</param>
internal sealed record Generation(
    int Number, long[] Acknowledged, long[] Stored, Dictionary<string, long[]> Received, long? OwnKey, long? PreviousKey);
