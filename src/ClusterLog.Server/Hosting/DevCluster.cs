using System.Net.Sockets;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Server.Hosting;

/// <summary>The three brokers of `dev`: where they listen, and how they are kept small for one machine.</summary>
internal static class DevCluster
{
    public const int PortBaseDefault = 9400;

    /// <summary>The last port base whose third broker's HTTP port still is one.</summary>
    public const int PortBaseMax = ushort.MaxValue - ((Brokers - 1) * PortsApart) - 2;

    private const int Brokers = 3;
    private const int PortsApart = 10;
    private const string Host = "127.0.0.1";

    public static IReadOnlyList<BrokerOptions> Create(int portBase, string dataDirectory)
    {
        var members = Enumerable.Range(1, Brokers)
            .Select(id => new PeerAddress(id, Host, portBase + ((id - 1) * PortsApart) + 1))
            .ToList();
        return [.. members.Select(member => Create(member, members, dataDirectory))];
    }

    /// <summary>An address that a new cluster cannot bind; null if there is none, or the cluster has data.</summary>
    /// <remarks>A failed start would leave data directories that accept no other ports.</remarks>
    public static ListenAddress? FindTakenAddress(IReadOnlyList<BrokerOptions> brokers) => HasData(brokers)
        ? null
        : brokers.SelectMany(static broker => new[] { broker.ClientListen, broker.PeerListen, broker.HttpListen })
            .FirstOrDefault(static address => !IsFree(address));

    public static bool IsFree(ListenAddress address)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(address.ToEndPoint());
            return true;
        }
        catch (Exception error) when (error is SocketException or ArgumentOutOfRangeException)
        {
            return false;
        }
    }

    public static bool HasData(IReadOnlyList<BrokerOptions> brokers) =>
        brokers.Any(static broker => Directory.Exists(broker.DataDirectory));

    /// <summary>What is said once every group has a leader.</summary>
    /// <param name="security">Null without <c>--secure</c>.</param>
    public static string Welcome(IReadOnlyList<BrokerOptions> brokers, DevSecurity? security, bool runsDemo)
    {
        var clients = string.Join(",", brokers.Select(broker => broker.ClientListen));
        var data = Path.GetDirectoryName(brokers[0].DataDirectory);
        var isDefault = brokers[0].ClientListen.Port == PortBaseDefault;
        var bootstrap = isDefault ? "" : $" --bootstrap {brokers[0].ClientListen}";
        var login = security is null ? "" : $"{security.LoginCommand} && ";
        List<string> lines =
        [
            $"ClusterLog is ready: 3 brokers at {clients}, data in {data}. "
                + $"Try: {login}clusterlog topic create hello{bootstrap} (Ctrl-C stops the brokers)",
            $"Console: {WebHosting.UrlOf(brokers[0])}/ (HTTP API at /api/v1/topics)",
            .. DevListener.All.Select(listener => listener.Describe(brokers)),
            "CLI: if clusterlog is not installed, run it from a clone: "
                + "dotnet run -c Release --project src/ClusterLog.Cli -- --help",
        ];
        if (security is not null)
        {
            lines.Add(
                $"Login: {security.AdminFile} has the admin's password and the CA file. "
                + "Kafka clients use SASL_SSL and SCRAM-SHA-256.");
        }

        if (runsDemo)
        {
            lines.Add("Demo: a workload is running on the topics demo.*. Watch it in the console.");
        }

        return string.Join(Environment.NewLine, lines);
    }

    /// <summary>The options of a client in this process. With <c>--secure</c> it logs in as the admin.</summary>
    public static ClusterLogClientOptions ClientOptions(IReadOnlyList<BrokerOptions> brokers, string name)
    {
        var options = new ClusterLogClientOptions
        {
            Bootstrap = [.. brokers.Select(static one => one.ClientListen.ToString())],
            ClientName = name,
        };
        if (brokers[0].Authentication.AdminPasswordFile is { Length: > 0 } passwordFile)
        {
            options.Credentials = new() { User = "admin", PasswordFile = passwordFile };
            options.Tls = new() { Enabled = true, CaFile = brokers[0].Tls.CaFile };
        }

        return options;
    }

    private static BrokerOptions Create(PeerAddress member, List<PeerAddress> members, string dataDirectory) => new()
    {
        BrokerId = member.BrokerId,
        ClusterName = "dev",
        Cluster = members,
        ClientListen = new ListenAddress(Host, member.Port - 1),
        PeerListen = member.ToListenAddress(),
        HttpListen = new ListenAddress(Host, member.Port + 1),
        DataDirectory = Path.Combine(dataDirectory, $"broker-{member.BrokerId}"),
        Shards = Math.Clamp(Environment.ProcessorCount / Brokers, 1, 4),
        Storage = { WalFileBytes = 32L << 20, WalSpareFilesMax = 1 },
        TieredStorage = { Location = Path.Combine(dataDirectory, "objects"), CollectInterval = TimeSpan.FromSeconds(30) },
        Kafka = { AutoCreateTopics = true },
        Web = { Mode = WebMode.Console },
    };
}
