namespace ClusterLog.Cli.Delivery;

/// <summary>Why a message does not arrive, in the order of the answer. JSON has these names in kebab case.</summary>
internal enum ReasonKind
{
    MissingRight,
    NoRoute,
    NotSubscribed,
    NotStored,
    NoLeader,
    Paused,
    ReadOnlyTopic,
    Full,
    NoConsumer,
    OpenTransaction,
    ParentPartition,
    KeyOrder,
    Lease,
    Retry,
    Delay,
    DeadLetter,
    Filter,
    Deleted,
    Skipped,
    Finished,
    Backlog,
}
