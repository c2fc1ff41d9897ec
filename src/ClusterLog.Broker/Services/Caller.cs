using System.Net;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services;

/// <summary>Who calls the services, and the state that they keep for it. One per connection, of any protocol.</summary>
internal sealed class Caller(EndPoint? address, ProduceWindow window, CancellationToken closed)
{
    private readonly IPAddress? _address = (address as IPEndPoint)?.Address;
    private MetadataWatch? _watch;

    /// <summary>Who has logged in. The name does not change after the first service call.</summary>
    public Principal Principal { get; set; } = Principal.Anonymous;

    /// <summary>Whether it logged in with a ticket, which only the gateways and jobs of brokers have.</summary>
    public bool HasTicket { get; set; }

    /// <summary>Cancelled when the client is gone.</summary>
    public CancellationToken Closed => closed;

    /// <summary>Its batches among those of all connections.</summary>
    public ProduceShare ProduceShare { get; } = new(window);

    /// <summary>Where the client connects from, without its port.</summary>
    public string Host { get; } = address switch
    {
        IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped => mapped.Address.MapToIPv4().ToString(),
        IPEndPoint remote => remote.Address.ToString(),
        { } other => $"{other}",
        null => string.Empty,
    };

    /// <summary>Whether responses carry cluster and topic ids.</summary>
    public bool WantsIds { get; set; }

    /// <summary>Whether it may combine added partitions with compaction, as Kafka's clients may.</summary>
    public bool MayMoveKeys { get; set; }

    /// <summary>Whether a native client's handshake has enabled large records.</summary>
    public bool KnowsLargeRecords { get; set; }

    /// <summary>Whether it takes stored batches of Kafka's record format as they are.</summary>
    public bool ReadsKafkaBatches { get; set; }

    /// <summary>The largest batch that fits into a frame which the client accepts.</summary>
    public int BatchBytesMax { get; set; } = int.MaxValue;

    /// <summary>What the client has called itself.</summary>
    public string ClientName { get; set => (field, ForwardedHost) = (value, GatewayName.CallerOf(value)); } = string.Empty;

    /// <summary>The library and version that the client has reported.</summary>
    public string Software { get; set; } = string.Empty;

    /// <summary>The topics and queues that it uses, for the connection registry. Null without a connection.</summary>
    public RecentUses? Uses { get; init; }

    /// <summary>The HTTP caller that this client says it acts for, or null. ACLs must allow it as well as <see cref="Host"/>.</summary>
    public string? ForwardedHost { get; private set; }

    /// <summary>Who has the records that it is given, for those who trace them.</summary>
    public string Holder => field ??= ShortText.Cut($"{ClientName}@{Host}", LeaseNote.HolderBytesMax);

    /// <summary>Whose share of the memory budgets it uses. Cached, so read it only after the login.</summary>
    public string BudgetOwner => field ??= CallerShares.OwnerOf(Principal.Name, _address);

    public CallerQuota Quota { get; } = new();

    public RoutedWrites RoutedWrites => field ??= new();

    /// <summary>Its batches that wait for schema validation or for ancestors; null until one has.</summary>
    public ValidationQueue? Validations { get; set; }

    /// <summary>Whether it may use a topic's earlier partition count for minutes, so that no split waits.</summary>
    public bool LearnsCountLate { get; set; }

    public NamedPolls Polls { get; } = new();

    public HeldSuspects Suspects { get; } = new();

    /// <summary>The time that the handshake gave the client; null if it gave none.</summary>
    public ReportedTime? ReportedTime { get; set; }

    /// <summary>The brokers' addresses for a client of an external listener; otherwise null.</summary>
    public AddressMap? ExternalAddresses { get; set; }

    /// <summary>Returns the broker with the client address that this caller can reach.</summary>
    public BrokerInfo Advertise(BrokerInfo broker) =>
        ExternalAddresses?.Find(broker.BrokerId) is { } external ? broker with { ClientHost = external.Host, ClientPort = external.Port } : broker;

    /// <summary>A connection waits for changes of the metadata once: whoever did so before is answered.</summary>
    public void HoldWatch(MetadataWatch? watch) => Interlocked.Exchange(ref _watch, watch)?.Wake();
}
