namespace ClusterLog.Broker.State.Queues;

/// <summary>What one step of a queue's loop in <see cref="Controllers.Queues.QueueLoops"/> came to.</summary>
internal enum QueueStep
{
    /// <summary>There was nothing to do.</summary>
    None,

    /// <summary>It is done; there may be more.</summary>
    Done,

    /// <summary>It is to be tried again after a pause.</summary>
    Failed,
}
