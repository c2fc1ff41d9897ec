using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Keys;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Commands;

/// <summary>What clients and tools ask about the server. It presents itself as a standalone primary.</summary>
internal static class ServerCommands
{
    private const int PatternBytesMax = 256;

    /// <summary>The settings of a Redis server that behaves as this one does.</summary>
    private static readonly (string Name, string Value)[] Settings =
    [
        ("appendfsync", "always"),
        ("appendonly", "yes"),
        ("cluster-enabled", "no"),
        ("databases", "1"),
        ("maxmemory", "0"),
        ("maxmemory-policy", "noeviction"),
        ("notify-keyspace-events", ""),
        ("replica-read-only", "yes"),
        ("save", ""),
        ("slave-read-only", "yes"),
        ("timeout", "0"),
    ];

    public static Command[] All { get; } =
    [
        Command.Immediate("info", -1, None, Info),
        Command.Immediate("time", 1, None, Time),
        Command.Immediate("role", 1, None, static (session, _) =>
            session.Reply.Array(3).Bulk("master").Integer(0).Array(0)),
        Command.Immediate("config|get", -3, None, GetSettings),
        Command.Immediate("config|set", -4, None, static (_, _) =>
            throw new RedisException("ERR CONFIG SET is not supported. Change the broker's or the topic's settings.")),
        Command.Immediate("acl|whoami", 2, None, static (session, _) =>
            session.Reply.Bulk(session.Lease.User == SecurityNames.Anonymous ? Login.DefaultUser : session.Lease.User)),
        Command.Immediate("module|list", 2, None, static (session, _) => session.Reply.Array(0)),
        Command.Immediate("cluster", -2, None, static (_, _) =>
            throw new RedisException("ERR This instance has cluster support disabled")),
        .. CommandDescriptions.All,
    ];

    private static void Info(RedisSession session, Arguments arguments)
    {
        var wanted = Enumerable.Range(1, arguments.Count - 1).Select(arguments.Quote)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var wantsAll = wanted.Count == 0 || wanted.Overlaps(["all", "default", "everything"]);
        var sections = Sections(session, listsKeys: wantsAll || wanted.Contains("keyspace"))
            .Where(section => wantsAll || wanted.Contains(section.Name))
            .Select(static section => string.Join("\r\n", [$"# {section.Name}", .. section.Lines, ""]));
        session.Reply.Verbatim(string.Join("\r\n", sections));
    }

    private static (string Name, string[] Lines)[] Sections(RedisSession session, bool listsKeys)
    {
        var gateway = session.Gateway;
        var uptime = gateway.Time.GetElapsedTime(gateway.StartedAt);
        return
        [
            ("Server",
            [
                $"redis_version:{RedisOptions.Version}",
                "redis_mode:standalone",
                "server_name:clusterlog",
                $"clusterlog_version:{typeof(ServerCommands).Assembly.GetName().Version!.ToString(3)}",
                $"clusterlog_broker_id:{gateway.Shared.BrokerId}",
                $"arch_bits:{8 * IntPtr.Size}",
                $"tcp_port:{session.Ends.Local.Port}",
                $"uptime_in_seconds:{(long)uptime.TotalSeconds}",
                $"uptime_in_days:{uptime.Days}",
            ]),
            ("Clients",
            [
                $"connected_clients:{gateway.Sessions.Count}",
                $"blocked_clients:{gateway.Sessions.Count(static one => one.Value.IsBlocked)}",
            ]),
            ("Memory", [$"used_memory:{gateway.Budget.Used}", "maxmemory:0", "maxmemory_policy:noeviction"]),
            ("Persistence", ["loading:0", "aof_enabled:1"]),
            ("Replication", ["role:master", "connected_slaves:0"]),
            ("Cluster", ["cluster_enabled:0"]),
            ("Keyspace", listsKeys ? KeyCommands.DescribeKeyspace(session) : []),
        ];
    }

    private static void Time(RedisSession session, Arguments arguments)
    {
        var now = session.Gateway.Broker.Clock.GetUtcNow();
        var microseconds = (now.Millisecond * 1000) + now.Microsecond;
        session.Reply.Array(2)
            .Bulk(now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture))
            .Bulk(microseconds.ToString(CultureInfo.InvariantCulture));
    }

    private static void GetSettings(RedisSession session, Arguments arguments)
    {
        var patterns = Enumerable.Range(2, arguments.Count - 2)
            .Where(at => arguments[at].Length <= PatternBytesMax)
            .Select(at => Encoding.UTF8.GetBytes(arguments.Text(at).ToLowerInvariant()));
        var found = Array.FindAll(
            Settings,
            setting => patterns.Any(pattern => ChannelGlob.IsMatch(pattern, Encoding.UTF8.GetBytes(setting.Name))));
        session.Reply.Map(found.Length);
        Array.ForEach(found, setting => session.Reply.Bulk(setting.Name).Bulk(setting.Value));
    }
}
