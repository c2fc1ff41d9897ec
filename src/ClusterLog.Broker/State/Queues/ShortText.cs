using System.Text;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Texts that people give, as they go into logs: bounded.</summary>
internal static class ShortText
{
    /// <summary>As many whole characters of a text as have room.</summary>
    /// <param name="text">Any text.</param>
    /// <param name="bytesMax">The most bytes of the result, as UTF-8; it must fit on the stack.</param>
    public static string Cut(string text, int bytesMax)
    {
        if (Encoding.UTF8.GetByteCount(text) <= bytesMax)
        {
            return text;
        }

        Span<byte> bytes = stackalloc byte[bytesMax];
        Encoding.UTF8.GetEncoder().Convert(text, bytes, flush: false, out var used, out _, out _);
        return text[..used];
    }
}
