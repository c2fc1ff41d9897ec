using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How bytes and times are written in configuration, error messages and documents: "8 MiB", "30 s".</summary>
internal static class OptionText
{
    private static readonly (string Unit, long Bytes)[] ByteUnits =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("B", 1)];

    /// <summary>In the largest unit that divides it: "8 MiB", "1000 B".</summary>
    public static string FormatBytes(long bytes)
    {
        if (bytes == 0)
        {
            return "0 B";
        }

        var (unit, size) = ByteUnits.First(candidate => bytes % candidate.Bytes == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / size} {unit}");
    }

    /// <summary>In the largest unit that divides it: "10 min", "30 s", "100 ms".</summary>
    public static string FormatTime(TimeSpan time) => HumanFormat.ExactDuration(time);

    /// <summary>Thousands apart, as documents write them: "10,000".</summary>
    public static string FormatNumber(long number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
