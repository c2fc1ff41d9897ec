namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Where a dead record stays instead of getting a letter; see <see cref="LetterLoop"/>.</summary>
internal enum LoopEnd
{
    /// <summary>It gets a letter.</summary>
    None,

    /// <summary>It is done, and its topic keeps it as another subscription's dead letter.</summary>
    StaysInTopic,

    /// <summary>Its topic would delete it once it is done, so it is delivered again after its backoff.</summary>
    StaysInQueue,
}
