using System.Runtime.InteropServices;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Keys;

/// <summary>The CRC32C of every sector written to a store's log, and with that the length of each segment. Not thread safe.</summary>
internal sealed class SectorChecksums
{
    public const int SectorBytes = 512;

    private readonly Dictionary<int, List<uint>> _segments = [];

    public IEnumerable<int> Segments => _segments.Keys;

    /// <summary>The number of bytes that a segment's file must have.</summary>
    public long LengthOf(int segment) => (_segments.GetValueOrDefault(segment)?.Count ?? 0L) * SectorBytes;

    /// <summary>Records whole sectors that were written. Writes may complete out of order.</summary>
    public void Record(int segment, long position, ReadOnlySpan<byte> bytes)
    {
        var sectors = CollectionsMarshal.GetValueRefOrAddDefault(_segments, segment, out _) ??= [];
        CollectionsMarshal.SetCount(sectors, Math.Max(sectors.Count, (int)((position + bytes.Length) / SectorBytes)));
        for (var i = (int)(position / SectorBytes); !bytes.IsEmpty; i++, bytes = bytes[SectorBytes..])
        {
            sectors[i] = Crc32C.Compute(bytes[..SectorBytes]);
        }
    }

    /// <exception cref="InvalidDataException">A sector differs from what was written.</exception>
    public void Verify(int segment, long position, ReadOnlySpan<byte> bytes)
    {
        for (var i = (int)(position / SectorBytes); !bytes.IsEmpty; i++, bytes = bytes[SectorBytes..])
        {
            if (_segments[segment][i] != Crc32C.Compute(bytes[..SectorBytes]))
            {
                throw new InvalidDataException($"Checksum mismatch in the sector at byte {(long)i * SectorBytes}.");
            }
        }
    }

    public void Remove(int segment) => _segments.Remove(segment);

    /// <summary>For each given segment, little-endian: <c>i32 segment, i32 sectors, u32 checksum of each</c>.</summary>
    public byte[] Encode(IEnumerable<int> segments)
    {
        using var output = new MemoryStream();
        using var writer = new BinaryWriter(output);
        foreach (var segment in segments)
        {
            writer.Write(segment);
            writer.Write(_segments[segment].Count);
            _segments[segment].ForEach(writer.Write);
        }

        return output.ToArray();
    }

    /// <summary>Adds the output of <see cref="Encode"/>, whose integrity the caller has verified.</summary>
    public void Load(byte[] encoded)
    {
        using var reader = new BinaryReader(new MemoryStream(encoded));
        while (reader.BaseStream.Position < encoded.Length)
        {
            var (segment, count) = (reader.ReadInt32(), reader.ReadInt32());
            _segments[segment] = [.. Enumerable.Range(0, count).Select(_ => reader.ReadUInt32())];
        }
    }
}
