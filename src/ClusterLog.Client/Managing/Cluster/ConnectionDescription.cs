using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A client's connection to one broker.</summary>
public sealed class ConnectionDescription
{
    /// <summary>Identifies the connection in the cluster. It is never used again.</summary>
    public required string Id { get; init; }

    /// <summary>The broker that holds it.</summary>
    public BrokerId Broker { get; init; }

    /// <summary>The protocol that it speaks.</summary>
    public ConnectionProtocol Protocol { get; init; }

    /// <summary>The user who has logged in, or <c>ANONYMOUS</c>.</summary>
    public required string User { get; init; }

    /// <summary>The user's tenant; null for none.</summary>
    public string? Tenant { get; init; }

    /// <summary>The native client name, Kafka client id or AMQP connection name; null if it gave none.</summary>
    public string? ClientName { get; init; }

    /// <summary>The library and version that the client reports; null if it reports none.</summary>
    public string? Software { get; init; }

    /// <summary>The client's IP address and port.</summary>
    public required string Address { get; init; }

    /// <summary>Whether it uses TLS.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>How long it has been open.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>The bytes that the broker has received, without the overhead of TLS.</summary>
    public long BytesIn { get; init; }

    /// <summary>The bytes that the broker has sent, without the overhead of TLS.</summary>
    public long BytesOut { get; init; }

    /// <summary>The rate of <see cref="BytesIn"/> over the last 5 to 10 seconds.</summary>
    public long BytesInPerSecond { get; init; }

    /// <summary>The rate of <see cref="BytesOut"/> over the last 5 to 10 seconds.</summary>
    public long BytesOutPerSecond { get; init; }

    /// <summary>What it uses now or has used in the last minute. A filter by resource narrows this too.</summary>
    public IReadOnlyList<ConnectionUse> Uses { get; init; } = [];

    /// <summary>Whether it uses more than the 256 topics and queues that a broker tracks per connection.</summary>
    public bool HasMoreUses { get; init; }
}
