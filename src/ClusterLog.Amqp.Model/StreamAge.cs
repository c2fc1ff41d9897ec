using System.Globalization;

namespace ClusterLog.Amqp.Model;

/// <summary>RabbitMQ's notation for the age of a stream's messages, such as <c>7D</c>.</summary>
internal static class StreamAge
{
    public const string Expected = "a positive number and one of the units Y, M, D, h, m and s";

    /// <summary>Milliseconds, up to a century; null if the text is no age.</summary>
    public static long? Parse(string? text)
    {
        const long Day = 86_400_000;
        const long Century = 100 * 365 * Day;
        var unit = text switch
        {
            [.., 'Y'] => 365 * Day,
            [.., 'M'] => 30 * Day,
            [.., 'D'] => Day,
            [.., 'h'] => 3_600_000,
            [.., 'm'] => 60_000,
            [.., 's'] => 1_000,
            _ => 0,
        };
        return unit > 0
            && long.TryParse(text.AsSpan()[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count > 0
                ? Math.Min(count, Century / unit) * unit
                : null;
    }
}
