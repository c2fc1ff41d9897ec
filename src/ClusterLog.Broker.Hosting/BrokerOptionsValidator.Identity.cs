using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Hosting;

internal static partial class BrokerOptionsValidator
{
    private const int BrokerIdMax = ushort.MaxValue;
    private const int MembersMax = 63;
    private const int DirectoriesMax = 64;
    private const int ClusterNameLengthMax = 64;

    private static IEnumerable<OptionRule> IdentityRules() =>
    [
        new("BrokerId",
            options => OptionText.FormatNumber(options.BrokerId),
            _ => $"1 to {OptionText.FormatNumber(BrokerIdMax)}",
            options => options.BrokerId is >= 1 and <= BrokerIdMax),
        new("BrokerId",
            options => OptionText.FormatNumber(options.BrokerId),
            options => "a member of Cluster: " + Members(options),
            options => options.BrokerId is < 1 or > BrokerIdMax
                || options.Cluster.Count == 0
                || options.Cluster.Any(member => member.BrokerId == options.BrokerId)),
        new("ClusterName",
            options => $"\"{options.ClusterName}\"",
            _ => $"1 to {ClusterNameLengthMax} of A-Z a-z 0-9 . _ -",
            options => IsClusterName(options.ClusterName)),
        new("Cluster",
            options => options.Cluster.Count == 0 ? "nothing" : options.Cluster.Count + " members",
            _ => $"1 to {MembersMax} members as ID=HOST:PORT, separated by commas; not needed if Join is set",
            options => options.Cluster.Count <= MembersMax
                && (options.Cluster.Count > 0 || options.Join.Count > 0 || HasJoined(options))),
        .. JoinRules(),
        new("Cluster",
            Members,
            _ => $"ids from 1 to {OptionText.FormatNumber(BrokerIdMax)}, each once",
            options => options.Cluster.All(member => member.BrokerId is >= 1 and <= BrokerIdMax)
                && options.Cluster.DistinctBy(member => member.BrokerId).Count() == options.Cluster.Count),
        new("Cluster",
            Members,
            _ => "addresses with a port from 1 to 65,535, each once",
            options => options.Cluster.All(member => member.Port is >= 1 and <= 65_535)
                && options.Cluster.DistinctBy(member => member.ToListenAddress()).Count() == options.Cluster.Count),
        new("Rack",
            options => $"\"{options.Rack}\"",
            _ => $"at most {MetadataLimits.BrokerTextLengthMax} characters",
            options => options.Rack.Length <= MetadataLimits.BrokerTextLengthMax),
        new("Replication.LeaderRacks",
            options => $"\"{options.Replication.LeaderRacks}\"",
            _ => LeaderRacks.Allowed,
            options => LeaderRacks.IsValid(LeaderRacks.Normalize(options.Replication.LeaderRacks))),
        .. AddressRules(),
        .. DirectoryRules(),
    ];

    private static IEnumerable<OptionRule> JoinRules() =>
    [
        new("PeerAddresses",
            options => string.Join(",", options.PeerAddresses),
            _ => "brokers as ID=HOST:PORT, each once, separated by commas",
            options => options.PeerAddresses.All(static one => one.Port >= 1)
                && options.PeerAddresses.DistinctBy(static one => one.BrokerId).Count() == options.PeerAddresses.Count),
        new("Join",
            options => options.Join.Count == 0 ? "nothing" : string.Join(",", options.Join),
            _ => $"up to {MembersMax} addresses as HOST:PORT, separated by commas",
            options => options.Join.Count <= MembersMax && options.Join.All(static address => address.Port >= 1)),
        new("JoinToken",
            options => options.JoinToken.Length == 0 ? "nothing" : $"{options.JoinToken.Length} characters",
            _ => $"{JoinToken.LengthMin} to {JoinToken.LengthMax} characters, or nothing to refuse new brokers",
            options => options.JoinToken.Length is 0 or (>= JoinToken.LengthMin and <= JoinToken.LengthMax)),
        new("JoinToken",
            _ => "nothing",
            _ => "the JoinToken of the cluster that Join points to",
            options => options.Join.Count == 0 || options.Cluster.Count > 0 || options.JoinToken.Length > 0),
        new("PeerAdvertised",
            options => options.PeerAdvertised?.ToString() ?? "nothing, with PeerListen " + options.PeerListen,
            _ => "an address that other brokers can reach; 0.0.0.0 and [::] cannot be advertised",
            options => options.Cluster.Count > 0 || !(options.PeerAdvertised ?? options.PeerListen).IsAnyAddress),
    ];

    /// <summary>Whether a data directory is that of a broker that has joined a cluster.</summary>
    private static bool HasJoined(BrokerOptions options) => options.DataDirectories.Any(static path =>
        IsDirectoryPath(path) && File.Exists(Path.Combine(path, StorageLayout.JoinedFile)));

    private static IEnumerable<OptionRule> DirectoryRules() =>
    [
        new("DataDirectory",
            Directories,
            _ => "one or more directory paths, separated by commas; they need not exist yet",
            options => options.DataDirectories.Count is >= 1 and <= DirectoriesMax
                && options.DataDirectories.All(static path => IsDirectoryPath(path)))
        {
            Note = options =>
                options.DataDirectories.FirstOrDefault(File.Exists) is { } file ? $"\"{file}\" is a file" : null,
        },
        new("DataDirectory",
            Directories,
            _ => "distinct directories, none inside another",
            options => !options.DataDirectories.All(static path => IsDirectoryPath(path))
                || options.DataDirectories.All(path => options.DataDirectories.Count(folder => IsIn(path, folder)) == 1)),
    ];

    private static string Directories(BrokerOptions options) => $"\"{options.DataDirectory}\"";

    private static bool IsDirectoryPath(string path) =>
        !string.IsNullOrWhiteSpace(path) && !path.Contains('\0', StringComparison.Ordinal) && !File.Exists(path);

    private static bool IsIn(string path, string folder) =>
        Rooted(path).StartsWith(Rooted(folder), StringComparison.Ordinal);

    private static string Rooted(string path) => Path.GetFullPath(path + Path.DirectorySeparatorChar);

    private static IEnumerable<OptionRule> AddressRules() =>
    [
        Distinct("PeerListen", options => options.PeerListen, "ClientListen", options => options.ClientListen),
        Distinct("HttpListen", options => options.HttpListen, "ClientListen", options => options.ClientListen),
        Distinct("HttpListen", options => options.HttpListen, "PeerListen", options => options.PeerListen),
        ListenerList.Unique("Kafka.Listen", options => options.Kafka.Listen),
        new("Kafka.Advertised",
            options => options.Kafka.Advertised?.ToString() ?? "nothing, with Kafka.Listen " + options.Kafka.Listen,
            _ => "an address that Kafka clients can reach: not 0.0.0.0, [::] or port 0",
            options => (options.Kafka.Advertised ?? options.Kafka.Listen) is not { IsAnyAddress: true } && options.Kafka.Advertised is not { Port: 0 }),
        .. GatewayRules.All(),
        new("ClientAdvertised",
            options => options.ClientAdvertised?.ToString() ?? "nothing, with ClientListen " + options.ClientListen,
            _ => "an address that clients can reach; 0.0.0.0 and [::] cannot be advertised",
            options => !(options.ClientAdvertised ?? options.ClientListen).IsAnyAddress),
        new("ClientAdvertised",
            options => options.ClientAdvertised?.ToString() ?? "nothing",
            _ => "an address with a port from 1 to 65,535",
            options => options.ClientAdvertised is null or { Port: >= 1 }),
    ];

    private static OptionRule Distinct(
        string key,
        Func<BrokerOptions, ListenAddress> get,
        string otherKey,
        Func<BrokerOptions, ListenAddress> other) =>
        new(
            key,
            options => get(options).ToString(),
            options => $"an address other than that of {otherKey} ({other(options)})",
            options => get(options).Port == 0 || get(options) != other(options));

    private static string Members(BrokerOptions options) => string.Join(",", options.Cluster);

    private static bool IsClusterName(string name) =>
        name.Length is >= 1 and <= ClusterNameLengthMax
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');
}
