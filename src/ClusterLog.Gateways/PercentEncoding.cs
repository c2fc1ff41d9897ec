using System.Text;

namespace ClusterLog.Gateways;

/// <summary>Fits text into an HTTP header: percent-encodes '%' and every byte that is not printable ASCII.</summary>
internal static class PercentEncoding
{
    public static string Escape(string text) => Escape(Encoding.UTF8.GetBytes(text));

    public static string Escape(ReadOnlyMemory<byte>? value)
    {
        var text = new StringBuilder();
        foreach (var one in value.GetValueOrDefault().Span)
        {
            var isPlain = one is >= 0x20 and < 0x7F and not (byte)'%';
            _ = isPlain ? text.Append((char)one) : text.Append(Uri.HexEscape((char)one));
        }

        return text.ToString();
    }
}
