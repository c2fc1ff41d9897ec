namespace ClusterLog.Chaos.Swarm.Ledgers;

/// <summary>A reader that is entitled to a lane's records: a group, a subscription or a lone consumer.</summary>
/// <param name="client">The name of its feature.</param>
/// <param name="name">The name of its group or subscription.</param>
internal sealed class Account(string client, string name, ReadingStyle style)
{
    public string Client => client;

    public string Name => name;

    public ReadingStyle Style => style;

    /// <summary>Whether it reads through the native protocol, which keeps keys in order across a growth.</summary>
    public bool IsNative { get; init; }

    /// <summary>Whether it reads by record id, and so misses a finished record before the disk is rewritten.</summary>
    public bool ReadsById { get; init; }

    /// <summary>Why the brokers do not serve it. It is then entitled to nothing.</summary>
    public string? Refusal { get; set; }

    /// <summary>It is entitled only to what the topic held by then, as a backup is.</summary>
    public TimeSpan? EntitledUntil { get; set; }

    public override string ToString() => client;
}
