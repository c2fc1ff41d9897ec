using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Transactions;

/// <summary>A command between MULTI and EXEC.</summary>
/// <param name="Arguments">Empty for an XADD, whose entry is in <see cref="Append"/>.</param>
internal sealed record QueuedCommand(Command Command, Arguments Arguments)
{
    /// <summary>Null unless it is an XADD.</summary>
    public StreamAppend? Append { get; init; }

    /// <summary>An XADD's options.</summary>
    public TrimRule Rule { get; init; }

    /// <summary>For how many XADDs it trims. 0 if it has no trim, or a later XADD has taken that over.</summary>
    public int Trims { get; set; }

    /// <summary>For a DEL: the XADDs before it whose commit may do its work, by emptying their stream.</summary>
    public List<StreamAppend> Discards { get; init; } = [];

    /// <summary>For a DEL: by key, the write that is the next to use the key, and creates it again.</summary>
    public Dictionary<string, AtomicAppends> Replacements => field ??= [];
}
