using System.Text;

namespace ClusterLog.Client.Telemetry;

/// <summary>The header <c>baggage</c> of W3C's Baggage: <c>tenant=7,user=ann%20b</c>.</summary>
internal static class BaggageHeader
{
    public const string Name = "baggage";

    // The limits of the specification.
    private const int MembersMax = 180;
    private const int LengthMax = 8_192;

    /// <summary>The headers with this baggage, unless they have some. Members beyond the limits are dropped.</summary>
    public static IReadOnlyList<RecordHeader>? AddTo(
        IReadOnlyList<RecordHeader>? headers, IEnumerable<KeyValuePair<string, string?>> baggage)
    {
        if (!baggage.Any() || headers?.Any(static header => header.Name == Name) is true)
        {
            return headers;
        }

        var text = new StringBuilder();
        var members = baggage.DistinctBy(static member => member.Key)
            .Where(static member => !string.IsNullOrEmpty(member.Key) && member.Value is not null);
        foreach (var (key, value) in members.Take(MembersMax))
        {
            var member = $"{(text.Length == 0 ? "" : ",")}{Uri.EscapeDataString(key)}={Uri.EscapeDataString(value!)}";
            if (text.Length + member.Length <= LengthMax)
            {
                text.Append(member);
            }
        }

        return text.Length == 0 ? headers : [.. headers ?? [], RecordHeader.Text(Name, text.ToString())];
    }

    /// <summary>The record's baggage, without malformed members and without their properties; null for none.</summary>
    public static Dictionary<string, string>? Read(in ConsumedRecord record)
    {
        if (TraceHeaders.Find(record.Headers, Name) is not { Length: > 0 and <= LengthMax } text)
        {
            return null;
        }

        var baggage = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var member in text.Split(',').Take(MembersMax))
        {
            if (member.Split(';')[0].Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } key, var value])
            {
                baggage.TryAdd(Uri.UnescapeDataString(key), Uri.UnescapeDataString(value));
            }
        }

        return baggage;
    }
}
