using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>A way to read records.</summary>
/// <param name="ReadAsync">
/// Connects and reads. For a stream or a queue it runs until it is cancelled, and is called again after an error.
/// </param>
internal sealed record ReaderKind(
    string Name, double Chance, ReadingStyle Style, Func<Reader, CancellationToken, Task> ReadAsync)
{
    /// <summary>How many clients share its group or subscription.</summary>
    public int Members { get; init; } = 1;

    public bool IsGroup { get; init; }

    /// <inheritdoc cref="Account.IsNative"/>
    public bool IsNative { get; init; }

    /// <inheritdoc cref="Account.ReadsById"/>
    public bool ReadsById { get; init; }

    /// <summary>Whether it can disconnect and come back.</summary>
    public bool CanLeave { get; init; } = true;

    /// <summary>Whether its protocol can make a record a dead letter at once.</summary>
    public bool CanReject { get; init; }
}
