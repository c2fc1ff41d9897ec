namespace ClusterLog.Broker.State.Queues;

/// <summary>Adjacent records of a queue that a lease is to take, of those that are aside.</summary>
/// <param name="First">The first one's offset.</param>
/// <param name="Count">How many, 1 or more.</param>
/// <param name="Key">The hash of the key that all of them have, where the queue goes by keys; 0 for none.</param>
/// <param name="Priority">That of all of them, which they keep when they come again; 0 where the queue does not go by priorities.</param>
internal readonly record struct QueuePick(long First, int Count, ulong Key = 0, byte Priority = 0)
{
    /// <summary>Whether it begins where another ends, and both can be one.</summary>
    public bool Continues(QueuePick before) =>
        First == before.First + before.Count && Key == 0 && before.Key == 0 && Priority == before.Priority;
}
