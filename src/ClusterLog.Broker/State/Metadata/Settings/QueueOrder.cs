namespace ClusterLog.Broker.State.Metadata;

/// <summary>Which of the records that are ready comes next.</summary>
internal enum QueueOrder
{
    /// <summary>The most urgent, and of those the first.</summary>
    Strict,

    /// <summary>Urgent records more often than others, so that none waits for ever.</summary>
    Weighted,

    /// <summary>The first whose key nobody is working on, however urgent it is.</summary>
    Key,
}
