namespace ClusterLog.Broker.State.Metadata;

/// <summary>Why a queue was deleted. The numbers are in the metadata.</summary>
internal enum QueueEnd : byte
{
    None = 0,
    IdleTimeout = 1,
    AutoDelete = 2,

    /// <summary>The connection that owned it has ended.</summary>
    Disconnect = 3,

    /// <summary>A user has deleted it.</summary>
    Request = 4,
}
