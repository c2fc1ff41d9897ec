using System.Globalization;
using ClusterLog.Protocol.Text;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class SettingText
{
    public const string Default = "default";

    private static readonly (string Unit, long Size)[] Bytes =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];

    private static readonly (string Unit, long Size)[] Times =
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    public static string FormatBytes(long bytes) => Format(bytes, Bytes);

    public static string FormatTime(long milliseconds) => Format(milliseconds, Times);

    public static bool TryParseTime(string text, out long milliseconds)
    {
        var isTime = DurationParser.TryParse(text, out var time);
        milliseconds = time.Ticks / TimeSpan.TicksPerMillisecond;
        return isTime;
    }

    private static string Format(long value, (string Unit, long Size)[] units)
    {
        if (value == 0)
        {
            return "0";
        }

        var (unit, size) = units.First(candidate => value % candidate.Size == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{value / size}{unit}");
    }
}
