using System.Net;
using System.Net.Sockets;
using ClusterLog.Chaos.Network;
using ClusterLog.Chaos.Runs;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Chaos.Brokers;

/// <summary>
/// Brokers as processes of this machine, each behind a proxy for clients and one for other brokers. Whatever happens, they end
/// with this process.
/// </summary>
internal sealed class Cluster : IAsyncDisposable
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<int, Broker> _brokers = [];
    private readonly List<Proxy> _doors = [];
    private readonly RunClock _clock;
    private readonly TimeProvider _time;
    private readonly Action<BrokerExit> _onExit;
    private ClusterSettings _settings;
    private ClusterLogClient _client;
    private HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(2) };

    /// <param name="onExit">Told when a broker ended by itself; it is started again.</param>
    public Cluster(ClusterSettings settings, RunClock clock, TimeProvider time, Action<BrokerExit> onExit)
    {
        (_settings, _clock, _time, _onExit) = (settings, clock, time, onExit);
        Links = new Links(settings.Seed, time);
        Founders = [.. Enumerable.Range(1, settings.Brokers)];
        _client = new ClusterLogClient(ClientOptions());
    }

    public Links Links { get; }

    public ClusterSecurity Security => _settings.Security;

    public bool AutoBalances => _settings.AutoBalances;

    /// <summary>Clients and health probes use TLS.</summary>
    public bool UsesTls { get; private set; }

    /// <summary>The ids of those that it began with, who are there to the end.</summary>
    public IReadOnlyList<int> Founders { get; }

    /// <summary>The ids of all that are there now.</summary>
    public IReadOnlyList<int> Members
    {
        get
        {
            lock (_brokers)
            {
                return [.. _brokers.Keys.Order()];
            }
        }
    }

    /// <summary>Where clients begin: the founders' doors.</summary>
    public IReadOnlyList<string> Bootstrap => [.. Enumerable.Range(1, _settings.BrokersMax).Select(id => PlaceOf(id).ClientDoor.ToString())];

    public IReadOnlyList<BrokerPlace> Places => [.. Enumerable.Range(1, _settings.BrokersMax).Select(PlaceOf)];

    public string KafkaBootstrap => string.Join(',', Enumerable.Range(1, _settings.BrokersMax).Select(id => PlaceOf(id).KafkaProxy));

    /// <summary>Changes to the cluster, by the way that clients take.</summary>
    public Admin Admin => _client.Admin;

    /// <summary>The client behind <see cref="Admin"/>.</summary>
    public ClusterLogClient Client => _client;

    public Broker this[int id]
    {
        get
        {
            lock (_brokers)
            {
                return _brokers[id];
            }
        }
    }

    /// <summary>Starts the founders, and waits until all is well.</summary>
    /// <exception cref="IOException">A port is taken, or they do not come up.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var id in Founders)
        {
            await AddAsync(id, "Cluster=" + string.Join(',', Founders.Select(each => $"{each}={PlaceOf(each).PeerDoor}")));
        }

        if (Security.Mode != SecurityMode.Off)
        {
            await LogInAsync(cancellationToken);
        }

        if (await WaitUntilWellAsync(TimeSpan.FromMinutes(2), cancellationToken) is { } complaint)
        {
            throw new IOException($"The cluster does not come up: {complaint}. Logs are in {_settings.Folder}.");
        }
    }

    /// <summary>Switches <see cref="Admin"/> and the health probes to TLS, and creates the workload's user.</summary>
    public async Task LogInAsync(CancellationToken cancellationToken)
    {
        await _client.DisposeAsync();
        UsesTls = true;
        _client = NewClient();
        using var plaintext = _http;
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = Security.Trust() }) { Timeout = plaintext.Timeout };
        await Security.CreateUserAsync(Admin.Security, _time, cancellationToken);

        // Never reached, but every write of the workload is measured and checked against them.
        var limits = new TenantUpdate { StoredBytes = 1L << 40, Partitions = 10_000, Definitions = 100_000 };
        await Admin.Tenants.CreateAsync("chaos", limits, cancellationToken: cancellationToken);
    }

    /// <summary>A client like <see cref="Client"/> with connections of its own, which the caller disposes.</summary>
    public ClusterLogClient NewClient() =>
        new(UsesTls ? Security.LogIn(ClientOptions(), ClusterSecurity.Admin) : ClientOptions());

    /// <summary>Restarts one broker after the other with another program or other settings.</summary>
    /// <returns>Null, or what stayed wrong after a restart.</returns>
    public async Task<string?> RollOutAsync(ClusterSettings settings, CancellationToken cancellationToken)
    {
        _settings = settings;
        foreach (var id in Members)
        {
            await using (await this[id].TakeDownAsync(inOrder: true))
            {
                this[id].Settings = settings;
            }

            if (await WaitUntilWellAsync(TimeSpan.FromMinutes(2), cancellationToken) is { } complaint)
            {
                return complaint;
            }
        }

        return null;
    }

    /// <summary>Starts a new broker that joins by the founders.</summary>
    public Task JoinAsync(int id) => AddAsync(id, "Join=" + string.Join(',', Founders.Select(each => PlaceOf(each).PeerDoor)));

    /// <summary>Ends a broker that the cluster has removed, and forgets it with its data.</summary>
    public async Task ForgetAsync(int id)
    {
        var broker = this[id];
        lock (_brokers)
        {
            _brokers.Remove(id);
        }

        await broker.DisposeAsync();
        Directory.Delete(broker.Place.Data, recursive: true);
    }

    /// <summary>What the brokers say of themselves; null for each that does not answer.</summary>
    public async Task<IReadOnlyDictionary<int, BrokerHealth?>> LookAsync(CancellationToken cancellationToken)
    {
        var members = Members;
        var answers = await Task.WhenAll(members.Select(id => BrokerHealth.AskAsync(_http, PlaceOf(id), UsesTls, cancellationToken)));
        return members.Zip(answers).ToDictionary(static both => both.First, static both => both.Second);
    }

    /// <summary>The broker that leads most partitions; one of them where nobody leads.</summary>
    public async Task<int> FindLeaderAsync(CancellationToken cancellationToken) =>
        (await LookAsync(cancellationToken)).MaxBy(static broker => broker.Value?.Partitions?.Led ?? -1).Key;

    /// <summary>
    /// Waits until each broker has been seen ready, with nothing to catch up with, and with all that it leads fully replicated.
    /// Not all at one moment: partitions come into being all the time, and are not like that from the start.
    /// </summary>
    /// <returns>Null, or what is still wrong when the patience is at its end.</returns>
    public async Task<string?> WaitUntilWellAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var well = new HashSet<int>();
        while (true)
        {
            var seen = await LookAsync(cancellationToken);
            well.UnionWith(seen.Where(static broker => broker.Value is { Complaint: null }).Select(static broker => broker.Key));
            var others = seen.Where(broker => !well.Contains(broker.Key)).ToArray();
            if (others.Length == 0)
            {
                return null;
            }

            if (_time.GetElapsedTime(started) > patience)
            {
                return string.Join(
                    ", ", others.Select(static broker => $"broker {broker.Key} {broker.Value?.Complaint ?? "does not answer"}"));
            }

            await Task.Delay(LookAgainAfter, _time, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await Task.WhenAll(Members.Select(id => this[id].DisposeAsync().AsTask()));
        await Task.WhenAll(_doors.Select(static door => door.DisposeAsync().AsTask()));
        _http.Dispose();
    }

    private ClusterLogClientOptions ClientOptions() => new() { Bootstrap = Bootstrap, ClientName = "chaos", RequestTimeout = TimeSpan.FromSeconds(60) };

    private (int Broker, int? Process)[] Processes()
    {
        lock (_brokers)
        {
            return [.. _brokers.Values.Select(static broker => (broker.Id, broker.ProcessId))];
        }
    }

    private BrokerPlace PlaceOf(int id) => new(id, _settings.PortBase, _settings.Folder);

    private async Task AddAsync(int id, string wayIn)
    {
        var place = PlaceOf(id);
        ThrowIfTaken([place.Client, place.Peer, place.Http, place.Kafka, place.Amqp, place.Aws]);
        if (_doors.TrueForAll(door => !door.Address.Equals(place.ClientDoor)))
        {
            _doors.Add(Open(place.ClientDoor, place.Client, id, isForBrokers: false));
            _doors.Add(Open(place.PeerDoor, place.Peer, id, isForBrokers: true));
            _doors.Add(Open(place.KafkaProxy, place.Kafka, id, isForBrokers: false));
        }

        var broker = new Broker(place, wayIn, _settings, _clock, _time, _onExit);
        lock (_brokers)
        {
            _brokers.Add(id, broker);
        }

        await broker.StartAsync();
    }

    private Proxy Open(IPEndPoint door, IPEndPoint target, int id, bool isForBrokers)
    {
        ThrowIfTaken([door]);
        return new Proxy(door, target, isForBrokers, caller =>
            (Links.Between(caller ?? Links.Clients, id), Links.Between(id, caller ?? Links.Clients)))
        {
            FindTlsCaller = port => SocketOwner.Find(port, door.Port, Processes()),
        };
    }

    // Here, in words: a broker would only say so in its log.
    private static void ThrowIfTaken(IEnumerable<IPEndPoint> addresses)
    {
        foreach (var address in addresses)
        {
            try
            {
                using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(address);
            }
            catch (SocketException taken)
            {
                throw new IOException(
                    $"Port {address.Port} cannot be had: {taken.Message}. Take others with --port-base.", taken);
            }
        }
    }
}
