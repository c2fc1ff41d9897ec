using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Values of settings that clients write and read: short, without spaces, and read back as they were. Pure.</summary>
internal static class SettingText
{
    /// <summary>Stands for the default of each setting.</summary>
    public const string Default = "default";

    /// <summary>Stands for no limit or no value.</summary>
    public const string None = "none";

    private static readonly (string Unit, long Size)[] Bytes =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];

    private static readonly (string Unit, long Size)[] Times =
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    /// <summary>Bytes, 0 or more, in the largest unit that divides them: "64MiB", "1000".</summary>
    public static string FormatBytes(long bytes) => Format(bytes, Bytes);

    /// <summary>Milliseconds, 0 or more, in the largest unit that divides them: "36h", "500ms", "0".</summary>
    public static string FormatTime(long milliseconds) => Format(milliseconds, Times);

    /// <summary>Takes what <see cref="DurationParser.TryParse"/> does, and gives whole milliseconds.</summary>
    public static bool TryParseTime(string text, out long milliseconds)
    {
        var isTime = DurationParser.TryParse(text, out var time);
        milliseconds = time.Ticks / TimeSpan.TicksPerMillisecond;
        return isTime;
    }

    /// <summary>The standard text for a value that is not allowed.</summary>
    public static string MustBe(string name, string expected, string found) =>
        $"{name} must be {expected}; found '{PrintableText.Shorten(found)}'";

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
