using System.Runtime.CompilerServices;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// Memory for what callers may keep of a batch: small pieces, so that a record which is kept holds few others, and the collector soon
/// has those back that are not. A piece is copied at once, with whatever stands between its values: that is faster than value by value.
/// </summary>
/// <param name="records">The records of the batch, as they are encoded.</param>
/// <param name="borrows">Whether the records outlive the caller's use, so that nothing is copied.</param>
internal ref struct RecordCopies(ReadOnlySpan<byte> records, bool borrows = false)
{
    private const int PieceBytes = 64 << 10;

    private readonly ReadOnlySpan<byte> _records = records;
    private byte[] _piece = [];
    private int _pieceAt;

    /// <summary>The next record, which is behind those before, is in the piece from now on.</summary>
    public void Take(ReadOnlySpan<byte> encoded)
    {
        var at = PositionOf(encoded);
        if (!borrows && at + encoded.Length > _pieceAt + _piece.Length)
        {
            var length = encoded.Length > PieceBytes / 4 ? encoded.Length : Math.Min(PieceBytes, _records.Length - at);
            (_piece, _pieceAt) = (GC.AllocateUninitializedArray<byte>(length), at);
            _records.Slice(at, length).CopyTo(_piece);
        }
    }

    /// <summary>The copy of a part of the record that was taken last; null of null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly ReadOnlyMemory<byte>? Of(ReadOnlyMemory<byte>? part)
    {
        if (borrows || part is not { } bytes)
        {
            return part;
        }

        return bytes.IsEmpty ? ReadOnlyMemory<byte>.Empty : new(_piece, PositionOf(bytes.Span) - _pieceAt, bytes.Length);
    }

    private readonly int PositionOf(ReadOnlySpan<byte> part) =>
        _records.Overlaps(part, out var at)
            ? at
            : throw new ArgumentException("The bytes are outside the batch.", nameof(part));
}
