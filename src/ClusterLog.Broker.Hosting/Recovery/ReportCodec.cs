using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>Reports in a file: <c>"CLUSTRP1", SHA-256 of the rest, a gzipped JSON array</c>.</summary>
internal static class ReportCodec
{
    private static ReadOnlySpan<byte> Magic => "CLUSTRP1"u8;

    public static byte[] Encode(IEnumerable<SurvivorReport> reports)
    {
        using var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.Fastest))
        {
            gzip.Write(ToJson(reports));
        }

        var body = output.ToArray();
        return [.. Magic, .. SHA256.HashData(body), .. body];
    }

    /// <param name="name">The file, for the error message.</param>
    public static SurvivorReport[] Decode(byte[] bytes, string name)
    {
        var start = Magic.Length + SHA256.HashSizeInBytes;
        if (bytes.Length <= start || !bytes.AsSpan().StartsWith(Magic) || !bytes.AsSpan(Magic.Length).StartsWith(SHA256.HashData(bytes.AsSpan(start))))
        {
            throw new RecoveryException($"{name} is corrupt, or is not a recovery report of this version.");
        }

        using var gzip = new GZipStream(new MemoryStream(bytes, start, bytes.Length - start), CompressionMode.Decompress);
        return JsonSerializer.Deserialize(gzip, ReportJson.Default.SurvivorReportArray)!;
    }

    /// <summary>The recovered cluster's id. Survivors that used different reports get different ids, and so refuse each other.</summary>
    public static long ClusterIdOf(IEnumerable<SurvivorReport> reports) => (BitConverter.ToInt64(SHA256.HashData(ToJson(reports))) & long.MaxValue) | 1;

    private static byte[] ToJson(IEnumerable<SurvivorReport> reports) =>
        JsonSerializer.SerializeToUtf8Bytes(reports.OrderBy(static report => report.BrokerId).ToArray(), ReportJson.Default.SurvivorReportArray);
}

[JsonSerializable(typeof(SurvivorReport[]))]
internal sealed partial class ReportJson : JsonSerializerContext;
