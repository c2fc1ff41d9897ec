using System.Globalization;

namespace ClusterLog.Protocol.Routing;

/// <summary>The header by which a message asks a delayed-message exchange for a delay.</summary>
internal static class MessageDelay
{
    /// <summary>Milliseconds. A delayed copy has the negated value, so that it is not delayed again.</summary>
    public const string Header = "x-delay";

    /// <summary>One hundred years.</summary>
    private const long MillisecondsMax = 100 * 365 * 86_400_000L;

    /// <summary>Clients send integers, floats and strings. 0 unless the header is a positive number.</summary>
    public static long Of(IRoutedMessage? message)
    {
        var text = message?.HeaderText(Header) ?? default;
        return double.TryParse(text.Span, NumberStyles.Float, CultureInfo.InvariantCulture, out var ms) && ms >= 1
            ? (long)Math.Min(ms, MillisecondsMax)
            : 0;
    }
}
