using ClusterLog.Chaos.Swarm.Drawing;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>A way to send records.</summary>
/// <param name="Traits">What its protocol can express.</param>
/// <param name="SendAsync">
/// Connects, and sends until there are no more batches. It is called again after an error.
/// </param>
internal sealed record SenderKind(
    string Name, double Chance, Traits Traits, Func<Sender, CancellationToken, Task> SendAsync)
{
    /// <summary>Whether it keeps the order of records that are under way together.</summary>
    public bool IsSequenced { get; init; }

    /// <inheritdoc cref="Ledgers.Entry.IsForwarded"/>
    public bool IsForwarded { get; init; }

    /// <inheritdoc cref="Ledgers.Entry.IsDroppedIfRefused"/>
    public bool IsDroppedIfRefused { get; init; }

    /// <summary>Whether it sends to a queue, which is a subscription with the topic's name.</summary>
    public bool NeedsQueue { get; init; }
}
