namespace ClusterLog.Client.Hosting;

/// <summary>What a handler gets with a message. A unit test can pass <c>new MessageContext()</c>.</summary>
public sealed class MessageContext
{
    /// <summary>The stored record, with its topic, offset, headers and message id.</summary>
    public ConsumedRecord Record { get; init; } = new(new("", 0), default, default, null, null, []);

    /// <summary>The record's key as text; null if it has none.</summary>
    public string? Key => Record.Key is { } key ? Serializers.Text.Deserialize(key) : null;

    /// <summary>The delivery from a queue, with its counts of deliveries and failures; null in a group.</summary>
    public LeasedRecord? Lease { get; init; }

    /// <summary>The service scope of this attempt.</summary>
    public IServiceProvider Services
    {
        get => field ?? throw new InvalidOperationException("This context was created without Services.");
        init;
    }

    /// <summary>Cancelled when the partition or the lease is lost, or a timeout expires.</summary>
    public CancellationToken CancellationToken { get; init; }
}
