using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// Where to start reading: earliest, latest, an offset, an ISO 8601 time, or a time before now (-5m).
/// </summary>
internal static class StartPositionParser
{
    /// <summary>What is allowed, for messages.</summary>
    public const string Expected = "earliest, latest, an offset, " + TimeParser.Expected;

    /// <summary>Reads a position. A time without a zone is in UTC, as are all times that this program prints.</summary>
    public static bool TryParse(string text, DateTimeOffset now, out StartPosition position)
    {
        text = text.Trim();
        switch (text.ToLowerInvariant())
        {
            case "earliest":
                position = StartPosition.Earliest;
                return true;
            case "latest":
                position = StartPosition.Latest;
                return true;
        }

        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
        {
            position = StartPosition.AtOffset(offset);
            return true;
        }

        var isTime = TimeParser.TryParse(text, now, out var time);
        position = isTime ? StartPosition.AtTimestamp(time) : default;
        return isTime;
    }
}
