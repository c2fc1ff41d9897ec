using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>A body of 16 MiB: the SHA-256 of the rest, the message's number, and random bytes.</summary>
internal static class LargeBody
{
    private const int Bytes = 16 << 20;
    private const int NumberAt = SHA256.HashSizeInBytes;

    public static byte[] Encode(string number)
    {
        var (body, value) = (new byte[Bytes], int.Parse(number, CultureInfo.InvariantCulture));
        new Random(value).NextBytes(body.AsSpan(0, 1 << 20));
        for (var start = 1 << 20; start < Bytes; start += 1 << 20)
        {
            // Each copy is marked, so that the checksum also finds parts that are swapped.
            body.AsSpan(0, 1 << 20).CopyTo(body.AsSpan(start));
            BinaryPrimitives.WriteInt32LittleEndian(body.AsSpan(start), start);
        }

        BinaryPrimitives.WriteInt32LittleEndian(body.AsSpan(NumberAt), value);
        SHA256.HashData(body.AsSpan(NumberAt), body);
        return body;
    }

    /// <summary>The message's number. A damaged body gets a name that was never sent.</summary>
    public static string Decode(ReadOnlySpan<byte> body) =>
        body.Length == Bytes && body[..NumberAt].SequenceEqual(SHA256.HashData(body[NumberAt..]))
            ? BinaryPrimitives.ReadInt32LittleEndian(body[NumberAt..]).ToString(CultureInfo.InvariantCulture)
            : $"of {body.Length} bytes with a wrong checksum";
}
