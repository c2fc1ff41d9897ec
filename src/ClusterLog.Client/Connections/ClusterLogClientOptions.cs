using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client;

/// <summary>Options for a <see cref="ClusterLogClient"/>, read once when it is created.</summary>
public sealed class ClusterLogClientOptions
{
    private const string LocalBroker = "127.0.0.1:9400";

    /// <summary>
    /// The brokers from which to discover the cluster, as <c>host:port</c>; 127.0.0.1:9400 if empty. The client also
    /// falls back to them when no known broker responds.
    /// </summary>
    public IReadOnlyList<string> Bootstrap { get; set; } = [];

    /// <summary>TLS; off by default.</summary>
    public TlsOptions Tls { get; set; } = new();

    /// <summary>A password or token to log in with; none by default.</summary>
    public Credentials Credentials { get; set; } = new();

    /// <summary>The name that identifies the client in broker logs; default <c>clusterlog-dotnet</c>.</summary>
    public string ClientName { get; set; } = "clusterlog-dotnet";

    /// <summary>The timeout for connecting to one broker, including the handshake; default 5 s.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for a broker's response, and the total retry time of an admin call; default 30 s. A connection is
    /// closed when a response times out. Brokers use three quarters of this value as their own timeout.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long calls retry if no broker has ever been reached; default null, which uses <see cref="RequestTimeout"/>.
    /// Set it lower in interactive tools, so that a mistyped address fails quickly.
    /// </summary>
    public TimeSpan? FirstContactTimeout { get; set; }

    /// <summary>The initial retry backoff, which doubles with each failure; default 50 ms.</summary>
    public TimeSpan RetryBackoffMin { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum retry backoff; default 1 s.</summary>
    public TimeSpan RetryBackoffMax { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum age of cached topic metadata before a producer refreshes it; default 5 min. Only matters with older
    /// brokers: newer ones notify the client of new partitions and leaders immediately.
    /// </summary>
    public TimeSpan MetadataAgeMax { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum size of a frame from a broker, in bytes; default 8 MiB, minimum 1 KiB. A larger frame closes the
    /// connection. Unless this is below the default, a frame with one large record is accepted too.
    /// </summary>
    public int FrameBytesMax { get; set; } = ProtocolLimits.FrameBytesMax;

    /// <summary>The largest frame that is accepted: beside a large record, a response lists its partitions.</summary>
    internal int ResponseBytesMax => FrameBytesMax < ProtocolLimits.FrameBytesMax
        ? FrameBytesMax
        : Math.Max(FrameBytesMax, ProtocolLimits.LargeFrameBytesMax + ProtocolLimits.LargeBytesMin);

    /// <summary>
    /// The maximum number of in-flight requests per connection; default 256. Further requests wait. With 1, brokers
    /// cannot notify the client of new leaders, so it refreshes metadata after a failure instead. A producer may always
    /// send one batch per partition, so that stalled partitions do not block the others.
    /// </summary>
    public int RequestsInFlightMax { get; set; } = 256;

    /// <summary>The source of time and timers; default the system clock. Replace it in tests.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>The seed for backoff jitter and other random choices; default null, for a random seed.</summary>
    public int? RandomSeed { get; set; }

    /// <summary>The factory for the client's loggers; default null, which disables logging.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Set from <see cref="Tls"/> on the client's copy of the options; null for plaintext.</summary>
    internal StreamLayer? Layer { get; set; }

    /// <summary>For gateways: why <see cref="TimeProvider"/> cannot time a delay or an expiry now, or null.</summary>
    internal Func<string?>? DeadlineRefusal { get; set; }

    /// <summary>For gateways: the broker in this process. It is asked first, because another may be frozen.</summary>
    internal BrokerAddress? OwnBroker { get; set; }

    /// <summary>For gateways: whether the broker in this process reaches the broker with an id.</summary>
    internal Func<int, bool>? CanReach { get; set; }

    /// <summary>So that later changes of what an application holds have no effect.</summary>
    internal ClusterLogClientOptions Copy() => (ClusterLogClientOptions)MemberwiseClone();

    // Not the property's default: what a configuration names is added to that.
    internal BrokerAddress[] ParseBootstrap() =>
        [.. (Bootstrap.Count > 0 ? Bootstrap : [LocalBroker]).Select(BrokerAddress.Parse)];

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Bootstrap);
        ParseBootstrap();
        ArgumentNullException.ThrowIfNull(Tls);
        Tls.Validate();
        ArgumentNullException.ThrowIfNull(Credentials);
        Credentials.Validate();
        ArgumentException.ThrowIfNullOrEmpty(ClientName);
        ArgumentNullException.ThrowIfNull(TimeProvider);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ConnectTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RequestTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(FirstContactTimeout ?? RequestTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RetryBackoffMin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryBackoffMax, RetryBackoffMin);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MetadataAgeMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(FrameBytesMax, 1024);
        ArgumentOutOfRangeException.ThrowIfLessThan(RequestsInFlightMax, 1);
    }
}
