using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;

namespace ClusterLog.PubSub.Wire;

/// <summary>
/// Everything that settles a lease, so that any broker can. It is not signed: the leader checks the token and the user.
/// <code>base64url of: subscription (4) stream (4) partition (2) offset (8) token (8) failures (1)</code>
/// </summary>
/// <param name="Subscription">A fingerprint, because the tokens of different subscriptions can be equal.</param>
/// <param name="Stream">The stream whose flow control counts the message; 0 for none.</param>
/// <param name="Failures">Up to 255. Records that differ in it are failed separately.</param>
internal readonly record struct AckId(
    int Subscription, int Stream, ushort Partition, long Offset, long Token, byte Failures)
{
    private const int SizeBytes = 27;
    private const int TextLength = SizeBytes / 3 * 4;

    /// <summary>Null if malformed.</summary>
    public static AckId? Parse(string text)
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        if (text.Length != TextLength
            || Base64Url.DecodeFromChars(text, bytes, out _, out var length) != OperationStatus.Done
            || length != SizeBytes)
        {
            return null;
        }

        var id = new AckId(
            BinaryPrimitives.ReadInt32LittleEndian(bytes),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadUInt16LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[18..]),
            bytes[26]);
        return id is { Offset: >= 0 and < long.MaxValue, Token: > 0 } ? id : null;
    }

    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Subscription);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[4..], Stream);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[8..], Partition);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], Offset);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[18..], Token);
        bytes[26] = Failures;
        return Base64Url.EncodeToString(bytes);
    }
}
