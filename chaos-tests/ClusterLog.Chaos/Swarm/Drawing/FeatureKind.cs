namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>What a <see cref="Feature"/> is. The first three apply to the cluster, and the rest to a lane.</summary>
internal enum FeatureKind
{
    /// <summary>A broker setting.</summary>
    Broker,

    /// <summary>The brokers start with the last release, and are upgraded.</summary>
    Release,

    /// <summary>A nemesis.</summary>
    Fault,

    /// <summary>A topic setting.</summary>
    Topic,

    /// <summary>A setting of each subscription to the lane's topic.</summary>
    Queue,

    /// <summary>A client that sends.</summary>
    Sender,

    /// <summary>Something that senders add to records, if their protocol can.</summary>
    Trait,

    /// <summary>A client that reads, with a group or subscription of its own.</summary>
    Reader,

    /// <summary>Something that readers do, if their protocol can.</summary>
    Habit,

    /// <summary>What an operator does at some time.</summary>
    Command,
}
