namespace ClusterLog.Protocol.Text;

/// <summary>
/// Parses sizes: 65536, 64KiB, 1Gi, "1.5 MB". KB to TB are powers of 1000; KiB to TiB and Ki to Ti are powers of 1024.
/// Units are case-insensitive. A lone K, M, G or T is rejected: it is decimal in Kubernetes and binary in Docker.
/// </summary>
internal static class SizeParser
{
    /// <summary>The accepted forms, for error messages.</summary>
    public const string Expected = "a number of bytes, such as 65536, 64KiB, 10MB or 1GiB";

    /// <summary>Parses a non-negative size. A fraction of a unit is rounded down to whole bytes.</summary>
    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        var rest = text.AsSpan().Trim();
        if (!Quantity.TryRead(ref rest, out var quantity) || !rest.IsEmpty)
        {
            return false;
        }

        var unitSize = BytesPer(quantity.Unit);
        return (unitSize > 1 || decimal.IsInteger(quantity.Number)) && quantity.TryScale(unitSize, out bytes);
    }

    private static long BytesPer(string unit) => unit.ToLowerInvariant() switch
    {
        "" or "b" or "byte" or "bytes" => 1,
        "kb" => 1_000,
        "mb" => 1_000_000,
        "gb" => 1_000_000_000,
        "tb" => 1_000_000_000_000,
        "ki" or "kib" => 1L << 10,
        "mi" or "mib" => 1L << 20,
        "gi" or "gib" => 1L << 30,
        "ti" or "tib" => 1L << 40,
        _ => 0,
    };
}
