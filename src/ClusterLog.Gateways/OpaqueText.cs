using System.Buffers.Text;
using System.Text;

namespace ClusterLog.Gateways;

/// <summary>The URL-safe form of page cursors and receipts.</summary>
internal static class OpaqueText
{
    public static string Encode(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));

    /// <summary>Null if malformed.</summary>
    public static string? Decode(string encoded)
    {
        try
        {
            return Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded));
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
