using System.Globalization;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>The phrases and command arguments that several reasons share.</summary>
internal static class Wording
{
    private const int LinesMax = 5;

    /// <summary>Such as "2026-01-31T12:00:00.000Z (in 5 min)".</summary>
    public static string Time(DateTimeOffset time, DateTimeOffset now)
    {
        var distance = HumanFormat.Duration((time - now).Duration());
        var relative = time > now ? $"in {distance}" : $"{distance} ago";
        return $"{time.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture)} ({relative})";
    }

    /// <summary>Describes the holder of a lease, which a trace gives as <c>NAME@HOST</c>.</summary>
    public static string Worker(string? holder)
    {
        // The gateways of all protocols share one client name, which has their caller's address.
        var caller = GatewayName.CallerOf(holder ?? "")?.Split('@')[0];
        return caller is null ? holder ?? "an unknown worker" : $"a client at {caller}, through a gateway";
    }

    public static string Records(long count) => HumanFormat.Count(count, "record");

    /// <summary>The first lines of evidence, and how many are left out.</summary>
    public static string[] FirstOf(IEnumerable<string> lines)
    {
        var all = lines.ToArray();
        return all.Length <= LinesMax ? all : [.. all[..LinesMax], $"And {all.Length - LinesMax} more."];
    }

    /// <summary>The options that select a record's partition.</summary>
    public static string PartitionOptions(RecordPosition position) =>
        $"--topic {ShellWord.Quote(position.Topic)} --partition {position.Partition.Partition}";
}
