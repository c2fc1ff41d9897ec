using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Gateways.Sessions;

/// <summary>One client per session and caller address, logged in as that caller. Thread safe.</summary>
internal sealed class ClientPool(GatewayOptions options, ILocalBroker broker, SessionStore sessions, TimeProvider time)
    : BackgroundService, IAsyncDisposable
{
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<GatewayCaller, Entry> _entries = [];
    private bool _isClosed;

    /// <summary>The TLS options of any client inside the broker.</summary>
    public static TlsOptions TlsOf(ILocalBroker host) => new() { Dialer = host.Dialer };

    /// <exception cref="ClusterLogException">AuthenticationRequired without a valid session; TooManyRequests if all clients are in use.</exception>
    public async Task<ClientLease> RentAsync(GatewayCaller caller, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!caller.Session.IsValid)
        {
            throw SessionStore.Ended();
        }

        Entry? entry, evicted = null;
        lock (_gate)
        {
            if (!_entries.TryGetValue(caller, out entry))
            {
                evicted = MakeRoom();
                _entries[caller] = entry = new(Connect(caller), options);
            }

            entry.Leases++;
        }

        await (evicted?.CloseAsync() ?? Task.CompletedTask);
        return new(entry.Client, entry.Producer, caller, () => Release(entry), entry.Ended.Token)
        {
            LazyIdProducer = entry.IdProducer,
            LazyStreamProducer = entry.StreamProducer,
            OpenRouting = () => OpenRouting(caller, entry),
        };
    }

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await (ExecuteTask ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Volatile.Write(ref _isClosed, true);
        await SweepAsync();
    }

    /// <summary>Closes the clients that are idle or whose session has ended.</summary>
    public async Task SweepAsync()
    {
        List<Entry> closing = [];
        lock (_gate)
        {
            foreach (var (key, entry) in _entries)
            {
                // One sweep of grace, so that a user who changes their own password gets the answer.
                if (_isClosed || (!key.Session.IsValid && ++entry.InvalidSweeps > 1) || (entry.Leases == 0 && time.GetElapsedTime(entry.UsedAt) >= IdleTimeout))
                {
                    _entries.Remove(key);
                    closing.Add(entry);
                }
            }
        }

        await Task.WhenAll(closing.Select(static entry => entry.CloseAsync()));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(SweepInterval, time);
        using var stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            sessions.RemoveEnded();
            await SweepAsync();
        }
    }

    private Entry? MakeRoom()
    {
        if (_isClosed)
        {
            throw new ClusterLogException(ErrorCode.ShuttingDown, "The broker is stopping.");
        }

        if (_entries.Count < options.ClientsMax)
        {
            return null;
        }

        var (key, oldest) = _entries.MinBy(static pair => (pair.Value.Leases, pair.Value.UsedAt));
        return oldest.Leases == 0 && _entries.Remove(key)
            ? oldest
            : throw new ClusterLogException(ErrorCode.TooManyRequests, $"This broker already serves {options.ClientsMax} callers ({options.Section}.ClientsMax).");
    }

    private ClientLease OpenRouting(GatewayCaller caller, Entry entry)
    {
        lock (_gate)
        {
            // An entry is removed before it is closed, so no client is added to a closed one.
            var routing = _entries.GetValueOrDefault(caller) is { } pooled && ReferenceEquals(pooled, entry)
                ? entry.Routing ??= new(Connect(caller, isRouting: true), options)
                : throw SessionStore.Ended();
            return new(routing.Client, routing.Producer, caller, static () => { }, entry.Ended.Token);
        }
    }

    private ClusterLogClient Connect(GatewayCaller caller, bool isRouting = false) => new(new()
    {
        Bootstrap = [broker.ClientAddress],
        OwnBroker = BrokerAddress.Parse(broker.ClientAddress),
        CanReach = broker.CanReach,
        Tls = TlsOf(broker),
        Credentials = broker.CredentialsOf(caller.Session, isRouting),
        ClientName = isRouting ? GatewayName.ForRouting(caller.Address) : GatewayName.For(caller.Address),
        RequestTimeout = options.RequestTimeout,
        TimeProvider = broker.Clock,
        DeadlineRefusal = () => broker.DeadlineRefusal,

        // Each idle AMQP consumer keeps a long poll open. The brokers limit all other requests.
        RequestsInFlightMax = ushort.MaxValue,
    });

    private void Release(Entry entry)
    {
        lock (_gate)
        {
            entry.Leases--;
            entry.UsedAt = time.GetTimestamp();
        }
    }

    private sealed record Entry(ClusterLogClient Client, GatewayOptions Options)
    {
        // Never disposed: it has no timer, and leases may outlive the entry.
        public CancellationTokenSource Ended { get; } = new();

        public Lazy<Producer> Producer { get; } = new(() => CreateProducer(Client, Options, reportsIds: false));

        public Lazy<Producer> StreamProducer { get; } = new(() => CreateProducer(Client, Options, reportsIds: true));

        public Lazy<Producer> IdProducer { get; } = new(() => Client.CreateProducer(new()
        {
            Name = Options.Producer.Name,
            Linger = TimeSpan.Zero,
            BatchBytesMax = 1 << 20,
            RecordBytesMax = ProtocolLimits.LargeRecordBytesMax,
            DeliveryTimeout = Client.Options.RequestTimeout,
            RequestsInFlightPerPartitionMax = 1,
            ReportIds = true,
            ReportsAtOnce = static code => code is ErrorCode.QueueFull or ErrorCode.StorageFull,
        }));

        public Entry? Routing { get; set; }

        public int InvalidSweeps { get; set; }

        public int Leases { get; set; }

        public long UsedAt { get; set; }

        public async Task CloseAsync()
        {
            // A failing callback belongs to its request, and must not stop the sweep.
            await Ended.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Client.DisposeAsync();
            await (Producer.IsValueCreated ? Producer.Value.DisposeAsync() : default);
            await (IdProducer.IsValueCreated ? IdProducer.Value.DisposeAsync() : default);
            await (StreamProducer.IsValueCreated ? StreamProducer.Value.DisposeAsync() : default);
            await (Routing?.CloseAsync() ?? Task.CompletedTask);
        }

        // One request per partition, so that a refused batch does not fail those behind it with sequence errors.
        private static Producer CreateProducer(ClusterLogClient client, GatewayOptions options, bool reportsIds) =>
            client.CreateProducer(new()
            {
                Name = options.Producer.Name,
                Linger = options.Producer.Linger,
                DeliveryTimeout = client.Options.RequestTimeout,
                RequestsInFlightPerPartitionMax = 1,
                AllowDuplicateHeaders = true,
                ReportIds = reportsIds,
                ReportsAtOnce = Backpressure.Is,
            });
    }
}
