using System.Buffers;

namespace ClusterLog.Protocol.Transports;

/// <summary>Tells TLS from plaintext by a connection's first bytes.</summary>
internal static class TlsRecord
{
    public const int PrefixBytes = 3;

    /// <summary>Whether they start an alert or handshake record. As a frame length they would exceed 64 KiB, which no first frame does.</summary>
    public static bool IsStart(ReadOnlySpan<byte> bytes) => bytes is [21 or 22, 3, >= 1 and <= 4, ..];

    /// <inheritdoc cref="IsStart(ReadOnlySpan{byte})"/>
    public static bool IsStart(in ReadOnlySequence<byte> bytes) => bytes.Length >= PrefixBytes && IsStart(bytes.Slice(0, PrefixBytes).ToArray());
}
