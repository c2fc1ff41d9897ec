using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client;

/// <summary>Settings of a <see cref="ClusterLogClient"/>, read once when it is made.</summary>
public sealed class ClusterLogClientOptions
{
    private const string LocalBroker = "127.0.0.1:9400";

    /// <summary>
    /// Brokers to ask for all others, as <c>host:port</c>; while there are none, 127.0.0.1:9400. They are also asked
    /// again when no broker that the client has heard of answers.
    /// </summary>
    public IReadOnlyList<string> Bootstrap { get; set; } = [];

    /// <summary>TLS; off by default.</summary>
    public TlsOptions Tls { get; set; } = new();

    /// <summary>A password or token to log in with; none by default.</summary>
    public Credentials Credentials { get; set; } = new();

    /// <summary>What the client calls itself in brokers' logs.</summary>
    public string ClientName { get; set; } = "clusterlog-dotnet";

    /// <summary>How long connecting to one broker, handshake included, may take; default 5 s.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a broker may take to answer, and how long an admin call goes on trying; default 30 s. A connection on
    /// which an answer is late is closed. Brokers are told three quarters of it as their own limit.
    /// </summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long calls go on trying while no broker has ever been reached, default null: as long as
    /// <see cref="RequestTimeout"/>. Shorter where a person waits, who may have mistyped an address.
    /// </summary>
    public TimeSpan? FirstContactTimeout { get; set; }

    /// <summary>The shortest pause before something is tried again, doubled with each failure; default 50 ms.</summary>
    public TimeSpan RetryBackoffMin { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest pause before something is tried again; default 1 s.</summary>
    public TimeSpan RetryBackoffMax { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How old what the client knows of topics may become before a producer asks again; default 5 min. Only for brokers of earlier
    /// versions: others tell at once of partitions that a topic has got, and of new leaders.
    /// </summary>
    public TimeSpan MetadataAgeMax { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>The largest frame that is accepted from a broker, in bytes; default 8 MiB. A larger one closes the
    /// connection.</summary>
    public int FrameBytesMax { get; set; } = ProtocolLimits.FrameBytesMax;

    /// <summary>
    /// How many requests may wait for their answers on one connection; default 256. Further ones wait for a place. With one
    /// place brokers cannot tell of new leaders by themselves, and are asked when something fails. A producer may always send
    /// one batch per partition, so that held partitions do not block the others.
    /// </summary>
    public int RequestsInFlightMax { get; set; } = 256;

    /// <summary>The clock and the timers; the system's unless a test brings its own.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>The seed of pauses and choices; null takes one from the system.</summary>
    public int? RandomSeed { get; set; }

    /// <summary>Where the client logs; null logs nowhere.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Set from <see cref="Tls"/> on the client's copy of the options; null for plaintext.</summary>
    internal StreamLayer? Layer { get; set; }

    /// <summary>For gateways: why <see cref="TimeProvider"/> cannot time a delay or an expiry now, or null.</summary>
    internal Func<string?>? DeadlineRefusal { get; set; }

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
